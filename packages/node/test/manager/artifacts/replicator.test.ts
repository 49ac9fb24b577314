import { expect, test } from "vitest";
import {
  ArtifactReplicator,
  type ArtifactReplicatorOptions,
} from "../../../src/manager/artifacts/replicator.ts";
import { VirtualTime } from "../../../src/testing/time.ts";

test("copies that keep timing out are reported, and do not stop the deletion of unused files", async () => {
  const time = new VirtualTime();
  const artifacts = ["a", "b"].map((id) => ({ id, digest: id, blobs: [{}], holders: ["other"] }));
  const view = {
    list: () => artifacts,
    get: (kind: string, id: string) =>
      kind === "node" ? { manager: {} } : artifacts.find((each) => each.id === id),
  };
  let reported: unknown;
  let tidied = 0;
  const replicator = new ArtifactReplicator({
    store: { view: () => view, subscribe: () => () => undefined },
    files: {
      has: () => Promise.resolve(false),
      room: { refusals: 0, available: () => Promise.resolve(1) },
    },
    own: {
      nodeId: "self",
      fetch: () => time.sleep(60_000).then(() => Promise.reject(new Error("no answer"))),
      tidy: () => Promise.resolve(++tidied),
    },
    others: () => [{ nodeId: "other" }],
    conditions: { set: (_source: string, conditions: unknown) => (reported = conditions) },
    clock: { awake: () => time.nowMs, setTimer: time.setTimer.bind(time) },
    logger: { warn: () => undefined },
    signal: new AbortController().signal,
  } as unknown as ArtifactReplicatorOptions);
  await time.advance(200_000);
  const message = "It cannot copy an image or bundle, and tries again: no answer";
  expect([reported, tidied]).toEqual([[{ kind: "store", message }], 1]);
  await time.settle(replicator.stop());
});
