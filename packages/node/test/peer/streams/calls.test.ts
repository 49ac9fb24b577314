import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { TaskAccessError } from "@waggle/swarm-state";
import { expect, onTestFinished, test, vi } from "vitest";
import * as z from "zod";
import { Channel } from "../../../src/peer/streams/channel.ts";
import { StreamClient } from "../../../src/peer/streams/client.ts";
import { serveStream, type StreamHandlers } from "../../../src/peer/streams/server.ts";
import type { StreamTable } from "../../../src/peer/streams/table.ts";
import { VOLUME_RESPONSE_FORMAT } from "../../../src/protocols/volumes/format.ts";
import { systemClock } from "../../../src/system/clock.ts";
import { createMemoryServer } from "../../support/memory-pair.ts";

const calls = {
  store: {
    request: z.object({ name: z.string() }),
    sends: "bytes",
    answer: z.object({ bytes: z.number() }),
  },
} as const satisfies StreamTable;

async function connect(store: StreamHandlers<typeof calls>["store"]) {
  const protocol = { calls, format: VOLUME_RESPONSE_FORMAT };
  const options = { clock: systemClock, accept: () => ({ store }) };
  const server = await createMemoryServer((connection) => {
    void serveStream(connection, protocol, options);
  });
  onTestFinished(() => server.close());
  const client = new StreamClient(protocol, {
    dial: server.dial,
    signal: new AbortController().signal,
    errors: {
      lost: () => new TaskAccessError("unavailable", "lost"),
      invalid: () => new TaskAccessError("failed", "invalid"),
    },
    server: { id: "far-id", hostname: "far" },
  });
  const send = (upload: AsyncIterable<Uint8Array> = Readable.from([])) =>
    client.call({ type: "store", name: "db" }, { upload });
  return { server, send };
}

test.each([{ type: "other" }, { type: "constructor" }, { type: "store", name: 1 }, []])(
  "the request %j is refused before it reaches a handler",
  async (request) => {
    const store = vi.fn();
    const { server } = await connect(store);
    const channel = new Channel(await server.dial());
    channel.sendMessage(request);
    expect(await channel.nextMessage(z.unknown())).toEqual({
      error: { code: "failed", message: "another node sent an invalid message" },
    });
    expect(store).not.toHaveBeenCalled();
  },
);

test("an answer that does not fit its row is an error", async () => {
  const { send } = await connect(vi.fn().mockResolvedValue({ bytes: "many" }));
  await expect(send()).rejects.toThrow("invalid");
});

test("a refusal ends an endless upload, and keeps its reason and its node", async () => {
  const full = new TaskAccessError("failed", "no room", { reason: "disk-full" });
  const { send } = await connect(() => Promise.reject(full));
  function* endless(): Generator<Uint8Array> {
    for (;;) yield Uint8Array.of(1);
  }
  await expect(send(Readable.from(endless()))).rejects.toMatchObject({
    message: "node far: no room",
    reason: "disk-full",
    nodeId: "far-id",
  });
});

test("an upload that fails rejects with its own error, and does not look complete", async () => {
  const broken = new Error("broken");
  const upload = new Readable({ read: () => undefined });
  let received: Promise<Buffer> | undefined;
  const { send } = await connect(async (_request, streams) => {
    received = buffer(streams.upload);
    upload.destroy(broken);
    return { bytes: (await received).length };
  });
  await expect(send(upload)).rejects.toBe(broken);
  await expect(received).rejects.toMatchObject({ code: "unavailable" });
});
