import { Readable } from "node:stream";
import { defaultTaskSpec, TaskAccessError, volumeNamed } from "@waggle/swarm-state";
import { VOLUMES_FEATURE } from "@waggle/swarm-state/internal";
import type { VolumeAccess, VolumeFiles } from "@waggle/swarm-state";
import { expect, test, vi } from "vitest";
import { createVolumeCleaner } from "../../../src/features/volumes/cleaner.ts";
import { MOVE_GIVE_UP_MS } from "../../../src/features/volumes/limits.ts";
import { createVolumeReconciler } from "../../../src/features/volumes/reconciler.ts";
import { silentLogger } from "../../../src/logger.ts";
import { startReconcilers } from "../../../src/loop/reconcilers.ts";
import { spec, StagedSwarm } from "../../explain/staged-swarm.ts";
import { createIds, idOf } from "../../support/samples.ts";
import { WITHOUT_ROOT } from "./without-root.ts";
// Imports that overwrite a volume on its own node.

const engine = { version: "28", labels: {}, executors: ["docker"], features: [VOLUMES_FEATURE] };
const mounts = [{ type: "volume", source: "data", target: "/data", readOnly: false }] as const;

const away = () => Promise.reject(new TaskAccessError("unavailable", "the Engine is away"));
const full = () => Promise.reject(new TaskAccessError("failed", "the disk is full"));

const working: VolumeAccess = {
  ...WITHOUT_ROOT,
  inspect: () => Promise.resolve({ identity: "", isLocal: true, labels: {}, users: [] }),
  read: () => Readable.from([]),
  write: () => Promise.resolve(),
  checksums: () => Readable.from(["same"]),
  discard: () => Promise.resolve(),
};

/** A database on node `a`. */
async function start() {
  const swarm = await StagedSwarm.start([]);
  const { store, clock, api } = swarm;
  for (const name of ["a", "b"]) await swarm.join(name, { engine });
  const labels = { "waggle.pin-volumes": "true" };
  await swarm.deploy(spec(1, defaultTaskSpec({ image: "postgres", mounts }), { labels }));
  let access = working;
  let serial = 0;
  const context = {
    store,
    clock,
    newId: createIds(),
    openVolumes: () => access,
    logger: silentLogger,
  };
  const lead = () =>
    startReconcilers([createVolumeReconciler(context), createVolumeCleaner(context)], context);
  const leadership = lead();
  /** Returns the error of the import, and how many tasks run after it. */
  const importWith = async (faults: Partial<VolumeAccess>) => {
    access = { ...working, ...faults };
    const uploadId = idOf(`upload${++serial}`);
    await api.moveVolume({ name: "data", nodeId: idOf("a"), replace: true, uploadId });
    await swarm.pass();
    await swarm.pass(MOVE_GIVE_UP_MS + 60_000);
    const { move, failure } = volumeNamed(store.view(), "data")!;
    expect(move).toBeUndefined();
    return [failure, swarm.tasks().filter(({ status }) => status.state === "running").length];
  };
  return { swarm, leadership, lead, importWith };
}

test("an import that cannot begin is given up, and the task keeps running", async () => {
  const { importWith } = await start();
  expect(await importWith({ inspect: away })).toEqual([
    "the Engine is away. The old data are unchanged",
    1,
  ]);
});

test("the task starts again when the node has deleted what a failed import wrote", async () => {
  const { importWith } = await start();
  const discarded: string[] = [];
  const discard = (name: string) => Promise.resolve(void discarded.push(name));
  expect(await importWith({ write: full, discard })).toEqual([
    expect.stringMatching(
      /^the disk is full\. The old data may be gone\. Node a keeps volume waggle-import-/,
    ),
    1,
  ]);
  expect(discarded).toEqual(["data"]);
});

test.each([away, full])("no task starts with a part of an import (%#)", async (write) => {
  const { swarm, importWith } = await start();
  expect(await importWith({ write, discard: away })).toEqual([expect.any(String), 0]);
  expect(await swarm.explain("service")).toMatch(/only a part of an import[^]*volume import data/);
  await expect(swarm.api.moveVolume({ name: "data", nodeId: idOf("b") })).rejects.toThrow(
    "only a part of an import",
  );
  // The node may refuse this one before it deletes the part of the first.
  expect(await importWith({ write: full })).toEqual(["the disk is full", 0]);
  expect(await importWith({})).toEqual([undefined, 1]);
});

test("a user can accept the data that a failed import has left", async () => {
  const { swarm, importWith } = await start();
  await importWith({ write: full, discard: away });
  await swarm.api.moveVolume({ name: "data", nodeId: idOf("a"), withoutCopy: true });
  await swarm.pass();
  expect(swarm.tasks().at(-1)?.status.state).toBe("running");
});

const staged: VolumeFiles = {
  obstacle: () => Promise.resolve(undefined),
  pack: () => Readable.from([]),
  stage: full,
  stateOf: () => Promise.resolve("complete"),
  digests: () => Readable.from(["same"]),
  swap: () => Promise.resolve(),
  leave: () => Promise.resolve(),
};

test("an upload that is staged is not copied again", async () => {
  const { importWith } = await start();
  expect(await importWith({ files: staged, write: full })).toEqual([undefined, 1]);
});

test("the task starts with its old data if the node refuses the swap", async () => {
  const { importWith } = await start();
  expect(await importWith({ files: { ...staged, swap: full }, discard: away })).toEqual([
    "the disk is full. The old data are unchanged",
    1,
  ]);
});

test.each([
  ["succeeded", staged],
  ["failed", { ...staged, swap: full }],
])("a node that was away when its import %s later deletes only the stage", async (_, files) => {
  const { swarm, importWith } = await start();
  const discard = vi.fn<VolumeAccess["discard"]>(away);
  await importWith({ files, discard });
  discard.mockReset().mockResolvedValue();
  await swarm.pass(MOVE_GIVE_UP_MS);
  expect(discard.mock.calls.map(([name]) => name)).toEqual([`waggle-import-${idOf("upload1")}`]);
});

test("a stage that may have the only whole data is not deleted later", async () => {
  const { importWith } = await start();
  const discard = vi.fn<VolumeAccess["discard"]>(away);
  await importWith({ write: full, discard });
  expect(new Set(discard.mock.calls.map(([name]) => name))).toEqual(new Set(["data"]));
});

test("the next leader deletes what a failed import wrote, and the task starts again", async () => {
  const { swarm, leadership, lead, importWith } = await start();
  const discard = vi.fn<VolumeAccess["discard"]>(away);
  expect(await importWith({ write: full, discard })).toEqual([expect.any(String), 0]);
  leadership.stop();
  discard.mockReset().mockResolvedValue();
  await swarm.pass(MOVE_GIVE_UP_MS);
  expect(discard).not.toHaveBeenCalled();
  lead();
  await swarm.pass(MOVE_GIVE_UP_MS);
  expect(discard.mock.calls).toEqual([["data", idOf("upload1")]]);
  expect(swarm.tasks().at(-1)?.status.state).toBe("running");
});

test("no task starts by itself on a node that was lost while an import overwrote its volume", async () => {
  const { swarm, importWith } = await start();
  const write = async () => {
    await swarm.disconnect("a");
    swarm.suspect("a", ["b"], "b");
    return away();
  };
  await importWith({ write });
  expect(swarm.node("a").status.state).toBe("down");
  await swarm.connect("a", { engine });
  await swarm.pass(MOVE_GIVE_UP_MS);
  expect(await swarm.explain("service")).toContain("only a part of an import");
});

test("a late clean-up does not unblock data that another import has overwritten", async () => {
  const { swarm, importWith } = await start();
  const discard = vi.fn<VolumeAccess["discard"]>(away);
  await importWith({ write: full, discard });
  let respond = (): void => undefined;
  discard.mockReturnValueOnce(new Promise((resolve) => (respond = resolve)));
  await swarm.pass(60_000);
  const write = () => {
    respond();
    return full();
  };
  expect(await importWith({ write, discard })).toEqual(["the disk is full", 0]);
});
