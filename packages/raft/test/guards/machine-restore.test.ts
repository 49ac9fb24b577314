import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { expect, it, vi } from "vitest";
import { GuardedMachine } from "../../src/guards/machine.ts";
import { bug, List, streamOf } from "./lone-member.ts";

type Chunks = AsyncIterable<Uint8Array>;

const snapshot = () => streamOf(Array.from({ length: 100 }, () => Uint8Array.of(1)));

function guarded(read: (chunks: Chunks) => unknown) {
  const warn = vi.fn();
  const restore = (_index: number, chunks: Chunks) => read(chunks);
  const inner = Object.assign(new List(), { restore });
  return { warn, machine: new GuardedMachine(inner, { logger: { warn } }) };
}

async function readHeader(chunks: Chunks): Promise<void> {
  for await (const chunk of chunks) if (chunk.length > 0) return;
}

it.each<[string, (chunks: Chunks) => unknown]>([
  ["a loop", readHeader],
  ["an iterator that stays open", (chunks) => chunks[Symbol.asyncIterator]().next()],
  ["a stream that reads ahead", (chunks) => readHeader(Readable.from(chunks))],
])("a restore may read only a header, with %s", async (_how, read) => {
  const { machine, warn } = guarded(read);
  await machine.restore(1, snapshot());
  expect(await machine.apply([])).toEqual([]);
  expect(warn).toHaveBeenCalledOnce();
});

it("a restore that begins to read much later fails the next call", async () => {
  const kept: Chunks[] = [];
  const { machine } = guarded((chunks) => kept.push(chunks));
  await machine.restore(1, snapshot());
  void buffer(kept[0]!);
  await expect(machine.apply([])).rejects.toThrow("still reading");
  expect(() => machine.snapshot()).toThrow("still reading");
});

it.each([readHeader, (chunks: Chunks) => buffer(chunks).catch(String)])(
  "an error at the end of the chunks is neither skipped nor swallowed",
  async (read) => {
    async function* damaged() {
      yield* snapshot();
      bug();
    }
    await expect(guarded(read).machine.restore(1, damaged())).rejects.toThrow("bug");
  },
);
