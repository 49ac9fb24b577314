import { buffer } from "node:stream/consumers";
import { createMemoryStore } from "@waggle/raft-storage/memory";
import { expect, it, vi } from "vitest";
import * as raft from "../src/index.ts";
import { Cluster } from "./cluster.ts";
import { Register, text } from "./register.ts";

async function expectInvalid(target: object, name: string, values: readonly unknown[]) {
  const call = async () => {
    const result: unknown = await Reflect.apply(
      Reflect.get(target, name) as () => unknown,
      target,
      values,
    );
    if (name === "backup") await buffer(result as AsyncIterable<Uint8Array>);
  };
  await expect(call(), `${name} ${JSON.stringify(values)}`).rejects.toMatchObject({
    code: "invalid-argument",
  });
}

it("each argument of a node's methods is checked, and the node continues", async () => {
  await using cluster = await Cluster.start([1]);
  const { node } = await cluster.elect();
  const bytes = text("a");
  const valid = {
    propose: [bytes, {}],
    submit: [bytes, {}],
    read: [{}],
    snapshot: [{}],
    backup: [{}],
    waitForLeader: [{}],
    whileLeader: [String, {}],
    outcomeOf: [{ index: 1, term: 1 }, {}],
    addMember: [2, bytes, {}],
    addLearner: [2, bytes, {}],
    promoteMember: [2, {}],
    demoteMember: [2, {}],
    removeMember: [2, {}],
    replaceMember: [1, { id: 2 }, {}],
    transferLeadership: [1],
    subscribe: [String],
    accept: [{ destroy: String }, String],
  };
  for (const [name, values] of Object.entries<unknown[]>(valid)) {
    for (const wrong of ["2", null, 1.5, { signal: 1 }, { timeoutMs: "1" }, AbortSignal.abort()]) {
      for (const at of values.keys()) await expectInvalid(node, name, values.with(at, wrong));
    }
  }
  expect((await cluster.finish(node.submit(bytes))).result).toBe("a@3");
});

it("each option of the functions is checked", async () => {
  const common = { id: 1, stateMachine: new Register() };
  const transport = { dial: String, listen: String };
  const listen = { host: "a", port: 1 };
  const node = () => ({ ...common, transport, storage: createMemoryStore() });
  for (const [name, valid, optional] of [
    [
      "createRaftNode",
      node,
      ["core", "clock", "logger", "metrics", "limits", "snapshots", "formerIds"],
    ],
    [
      "restoreGroup",
      () => ({ ...common, to: String, last: { index: 1, term: 1 } }),
      ["amend", "dryRun", "gap", "backup"],
    ],
    ["createPeerTransport", () => ({ transport, listen, resolve: String }), ["certificateName"]],
  ] as const) {
    await expectInvalid(raft, name, []);
    for (const key of [...Object.keys(valid()), ...optional]) {
      await expectInvalid(raft, name, [{ ...valid(), [key]: "1" }]);
    }
  }
  for (const core of [
    { readMode: "fast" },
    { readMode: "lease", checkQuorum: false },
    { priority: -1 },
    { bootstrap: [1] },
  ]) {
    await expectInvalid(raft, "createRaftNode", [{ ...node(), core }]);
  }
  await expectInvalid(raft, "restoreGroup", [{ ...common, to: String, backup: "path" }]);
  await expectInvalid(raft, "recoverGroup", [{ ...common, from: "path" }]);
  await expectInvalid(raft, "createAddressBook", [1, { 2: "host:1" }]);
});

it.each(["propose", "submit"] as const)("a buffer can be used again after %s", async (method) => {
  await using cluster = await Cluster.start([1]);
  const { node, register } = await cluster.elect();
  const bytes = Buffer.alloc(1);
  await cluster.finish(Promise.all(["a", "b"].map((line) => node[method](bytes.fill(line)))));
  expect(register.lines).toEqual(["a", "b"]);
});

it("the proposer's apply gets a Buffer as a Buffer, and a whole array as a whole one", async () => {
  await using cluster = await Cluster.start([1]);
  const { node, register } = await cluster.elect();
  const apply = vi.spyOn(register, "apply");
  for (const data of [Buffer.alloc(100), new Uint8Array(100)]) {
    await cluster.finish(node.propose(data));
  }
  const [first, second] = apply.mock.calls.map(([entries]) => entries[0]!.data);
  expect([Buffer.isBuffer(first), second!.buffer.byteLength]).toEqual([true, 100]);
});
