import { setTimeout as sleep } from "node:timers/promises";
import type { LocalNode } from "@waggle/local-swarm";
import { describeError } from "../io/output.ts";
import { dashboardLink, type DemoAddresses, instructions, killHints } from "./instructions.ts";
import { portResponds, routeResponds, SAMPLE_SERVICE } from "./sample.ts";
import type { Screen } from "./screen.ts";
import type { SnapshotReader, SwarmSnapshot } from "./snapshot.ts";
import type { Timeline } from "./timeline.ts";
import type { TourControls } from "./tour.ts";

const REFRESH_MS = 400;

/** A demo whose swarm has started. */
export interface RunningDemo {
  readonly nodes: readonly LocalNode[];
  readonly addresses: DemoAddresses;
  readonly reader: SnapshotReader;
  readonly screen: Screen;
  readonly timeline: Timeline;
  readonly signal: AbortSignal;
}

/**
 * Shows the swarm, and prints instructions once the sample responds. Rejects when the signal is
 * aborted.
 */
export async function watch(demo: RunningDemo, isTerminal: boolean): Promise<never> {
  let snapshot = await refresh(demo);
  while (snapshot === undefined || !(await isServing(demo, snapshot))) {
    snapshot = await refresh(demo);
  }
  const link = await dashboardLink(demo.reader.managers);
  demo.screen.print(instructions(demo.addresses, snapshot, { link, isTerminal }));
  for (;;) await refresh(demo, killHints);
}

/** Connects the tour to the real nodes. */
export function tourControls(demo: RunningDemo): TourControls {
  const { nodes, reader, timeline, signal } = demo;
  return {
    refresh: () => refresh(demo),
    isServing: (snapshot) => isServing(demo, snapshot),
    kill: (name) => nodes.find((node) => node.name === name)?.signal("SIGKILL"),
    scale: async (replicas) => {
      await reader.managers[0]?.client.services.scale(SAMPLE_SERVICE, replicas, { signal });
    },
    log: (text) => timeline.log(text),
  };
}

async function refresh(
  { reader, screen, timeline, signal }: RunningDemo,
  hints?: (snapshot: SwarmSnapshot) => readonly string[],
): Promise<SwarmSnapshot | undefined> {
  await sleep(REFRESH_MS, undefined, { signal });
  try {
    const snapshot = await reader.read();
    timeline.logChanges(snapshot);
    screen.show(snapshot, hints?.(snapshot));
    return snapshot;
  } catch (error) {
    screen.showProblem(describeError(error));
    return undefined;
  }
}

async function isServing(
  { reader, addresses }: RunningDemo,
  { tasks }: SwarmSnapshot,
): Promise<boolean> {
  const [manager] = reader.managers;
  return (
    manager !== undefined &&
    tasks.some(({ name }) => name.startsWith(SAMPLE_SERVICE)) &&
    tasks.every(({ state }) => state === "running") &&
    (await portResponds(addresses.url)) &&
    routeResponds(manager.client, addresses.routeUrl, addresses.rootFile)
  );
}
