// The metrics that the manager sends every few seconds. `connection.ts` updates them.
import { signal } from "@preact/signals";
import type { GossipJson, LoadJson, ManagersJson } from "@waggle/client";

export type NodeLoad = LoadJson["Nodes"][number];
export type ManagerJson = ManagersJson["Managers"][number];

/** The load of each node, by id. Nodes that do not respond are missing. */
export const loads = signal<ReadonlyMap<string, NodeLoad>>(new Map());
export const managerReports = signal<readonly ManagerJson[] | undefined>(undefined);
export const gossip = signal<GossipJson | undefined>(undefined);
