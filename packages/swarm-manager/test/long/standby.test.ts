// The labels of standbys, and the choice of a node. The simulations of `@waggle/node` test copies
// and failovers.
import { Readable } from "node:stream";
import { defaultTaskSpec } from "@waggle/swarm-state";
import { VOLUMES_FEATURE } from "@waggle/swarm-state/internal";
import type { CopyRequest, Mount, Node, VolumeAccess } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { createStandbyReconciler } from "../../src/features/volumes/standby/reconciler.ts";
import { silentLogger } from "../../src/logger.ts";
import { startReconcilers } from "../../src/loop/reconcilers.ts";
import { spec, StagedSwarm } from "../explain/staged-swarm.ts";
import { createIds } from "../support/samples.ts";

const features = [VOLUMES_FEATURE];
const engine = { version: "28", labels: {}, executors: ["docker"], features };
const [EVERY, PAUSE] = ["waggle.standby.every", "waggle.standby.max-pause"];

function service(name: string, sources: string[], labels: Record<string, string>) {
  const mounts = sources.map((source): Mount => ({
    type: "volume",
    source,
    target: `/${source}`,
    readOnly: false,
  }));
  return spec(1, defaultTaskSpec({ image: "postgres", mounts }), { name, labels });
}

/** Only node `b` can copy volumes at first. A copy of the volume `slow` never ends. */
async function start() {
  const swarm = await StagedSwarm.start(["a"]);
  await swarm.join("b", { engine });
  const requests: CopyRequest[] = [];
  const engines = new Map<string, string>();
  const openVolumes = ({ id }: Node, signal: AbortSignal) =>
    ({
      inspect: () => Promise.resolve({ identity: engines.get(id) ?? id }),
      points: { check: () => Promise.resolve() },
      files: { obstacle: () => Promise.resolve(undefined) },
      copies: {
        inspect: () => Promise.resolve({ names: [], base: "" }),
        changes: () => Readable.from([]),
        receive: (request: CopyRequest) =>
          new Promise((resolve, reject) => {
            requests.push(request);
            signal.addEventListener("abort", () => reject(new Error("aborted")));
            const volumes = request.names.map((name) => ({ name, identity: name }));
            if (!request.names.includes("slow")) {
              resolve({ ageMs: 0, pauseMs: 0, bytes: 0, volumes });
            }
          }),
      },
    }) as unknown as VolumeAccess;
  const { store, clock } = swarm;
  const context = {
    store,
    clock,
    systemClock: clock,
    newId: createIds(),
    openVolumes,
    logger: silentLogger,
  };
  startReconcilers([createStandbyReconciler(context)], context);
  const statusOf = async (name: string) => (await swarm.api.getVolume(name)).standby;
  const nodeOf = async (name: string) => (await statusOf(name))?.copy?.nodeId[0];
  return { swarm, requests, engines, statusOf, nodeOf };
}

test.each<Record<string, string>>([
  { [EVERY]: "soon" },
  { [EVERY]: "1s" },
  { [EVERY]: "5m", [PAUSE]: "0s" },
  { [EVERY]: "5m", "waggle.standby.pause": "1s" },
  { [PAUSE]: "1s" },
])("the labels %j are refused", async (labels) => {
  const { swarm } = await start();
  await expect(swarm.deploy(service("db", ["data"], labels))).rejects.toThrow(
    "a standby needs the label",
  );
});

test("a standby is refused for a service whose volumes are not pinned", async () => {
  const { swarm } = await start();
  const db = service("db", ["data"], { [EVERY]: "5m" });
  const unpinned = service("db", ["data"], { [EVERY]: "5m", "waggle.pin-volumes": "false" });
  for (const spec of [{ ...db, mode: { type: "global" } as const }, unpinned]) {
    await expect(swarm.deploy(spec)).rejects.toThrow("only pinned volumes");
  }
});

test("a group is copied at once, with its shortest values, and compared once a day", async () => {
  const { swarm, requests, statusOf } = await start();
  await swarm.deploy(service("db", ["data", "log"], { [EVERY]: "12h", [PAUSE]: "500ms" }));
  await swarm.deploy(service("dump", ["log", "dumps"], { [EVERY]: "10h" }));
  expect(await statusOf("data")).toMatchObject({ state: "missing" });
  await swarm.join("c", { engine });
  await swarm.pass(40 * 3_600_000, 40);
  expect(await statusOf("data")).toMatchObject({
    state: "fresh",
    settings: { everyMs: 36e6, maxPauseMs: 500 },
  });
  expect(requests[0]).toMatchObject({ names: ["data", "dumps", "log"], maxPauseMs: 500 });
  expect(requests.map(({ isThorough }) => Number(isThorough)).join("")).toBe("100010");
}, 300_000);

test("standbys spread over the nodes with another Engine, and a slow one delays no other", async () => {
  const { swarm, engines, statusOf, nodeOf } = await start();
  for (const name of ["slow", "one", "two", "three"]) {
    await swarm.deploy(service(name, [name], { [EVERY]: "5m" }));
  }
  for (const name of ["c", "d", "e"]) await swarm.join(name, { engine });
  engines.set(swarm.node("c").id, swarm.node("b").id);
  await swarm.pass(15_000);
  expect(new Set([await nodeOf("one"), await nodeOf("two"), await nodeOf("three")])).toEqual(
    new Set("de"),
  );
  await swarm.pass(75_000);
  expect((await statusOf("slow"))?.problem).toBe("The last attempt failed: no progress for 65 s.");
});

test("a manager is preferred", async () => {
  const { swarm, nodeOf } = await start();
  await swarm.deploy(service("db", ["data"], { [EVERY]: "5m" }));
  await swarm.join("c", { engine });
  await swarm.connect("a", { engine });
  await swarm.pass(15_000);
  expect(await nodeOf("data")).toBe("a");
});
