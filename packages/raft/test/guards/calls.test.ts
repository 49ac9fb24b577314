import { expect, it } from "vitest";
import { RAFT_PROTOCOL } from "../../src/index.ts";
import { encodeMessages, splitFrame } from "../../src/network/frames.ts";
import { methodsOf } from "../gated-store.ts";
import { text } from "../register.ts";
import { bug, hangs, List, LoneMember, rejects, streamOf } from "./lone-member.ts";

it("names the failure of a node in pending and later calls", async () => {
  const member = new LoneMember();
  await member.start({ stateMachine: Object.assign(new List(), { apply: bug }) });
  const { node } = await member.cluster.elect();
  const write = () => [node.propose(text("a")), node.submit(text("b"))];
  const pending = await member.cluster.finish(Promise.allSettled(write()));
  const later = await Promise.allSettled([...write(), node.read(), node.waitForLeader()]);
  const message: unknown = expect.stringContaining("apply failed: Error: bug");
  for (const call of [...pending, ...later]) {
    expect(call).toMatchObject({ reason: { message, cause: { code: "state-machine" } } });
  }
});

it("stops although the store's close throws", async () => {
  const member = new LoneMember();
  await member.start({ storage: { ...methodsOf(await member.open()), close: bug } });
  await member.cluster.stop(1);
  await member.expectWarning("closing the store failed: bug");
});

it("keeps no view of a frame, whose buffer the transport may reuse", () => {
  const frame = new Uint8Array(encodeMessages([text("entry")]));
  const messages = splitFrame(frame);
  frame.fill(0);
  expect(messages).toEqual([text("entry")]);
});

it("names frames that are not bytes", async () => {
  const member = new LoneMember();
  await member.start();
  const frames = streamOf([new ArrayBuffer(20) as never]);
  member.node.accept({
    protocol: RAFT_PROTOCOL,
    frames,
    send: rejects,
    close: rejects,
    destroy: String,
    closed: hangs(),
  });
  await member.expectWarning("a frame must be a Uint8Array, not ArrayBuffer");
});
