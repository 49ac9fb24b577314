// What the manager measures and sends every few seconds. `connection.ts` writes it.
import { signal } from "@preact/signals";
import type { GossipJson, LoadJson, ManagersJson } from "@waggle/client";

export type NodeLoad = LoadJson["Nodes"][number];
export type ManagerJson = ManagersJson["Managers"][number];

/** By node id. Nodes that do not answer are missing. */
export const loads = signal<ReadonlyMap<string, NodeLoad>>(new Map());
export const managerReports = signal<readonly ManagerJson[] | undefined>(undefined);
export const gossip = signal<GossipJson | undefined>(undefined);
