import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import type { Clock } from "../../../src/base/clock.ts";
import { fetchBlob } from "../../../src/protocols/blobs/fetch.ts";
import type { BlobReplica } from "../../../src/protocols/blobs/messages.ts";

const TEXT = "abcdefghij";
const digest = `sha256:${createHash("sha256").update(TEXT).digest("hex")}`;

/** Without pauses. */
const clock = {
  setTimer: (_delayMs: number, call: () => void) => {
    queueMicrotask(call);
    return () => undefined;
  },
} as Clock;

/** A manager that sends one byte at a time, and fails after `bytesMax` of each request. */
function holder(
  nodeId: string,
  calls: string[],
  { text = TEXT, bytesMax = Infinity },
): BlobReplica {
  async function* chunks(offset: number): AsyncGenerator<Uint8Array> {
    for (let at = offset; at < text.length; at++) {
      if (at - offset === bytesMax) await Promise.reject(new Error("it died"));
      yield Buffer.from(text.charAt(at));
    }
  }
  return {
    nodeId,
    read: (_blob, offset) => {
      calls.push(`${nodeId} from ${offset}`);
      return Promise.resolve({ size: text.length, chunks: chunks(offset) });
    },
    verify: () => Promise.resolve(void calls.push(`${nodeId} verifies`)),
  };
}

async function fetchFrom(...managers: Parameters<typeof holder>[2][]) {
  const calls: string[] = [];
  const holders = managers.map((manager, at) => holder(`m${at + 1}`, calls, manager));
  const { signal } = new AbortController();
  let text = "";
  try {
    for await (const chunk of fetchBlob({ digest }, { holders, clock, signal })) {
      text += Buffer.from(chunk).toString();
    }
    return { text, calls };
  } catch (error) {
    return { text, calls, error: String(error) };
  }
}

test("the next manager continues at the byte where one has failed", async () => {
  expect(await fetchFrom({ bytesMax: 4 }, {})).toEqual({
    text: TEXT,
    calls: ["m1 from 0", "m2 from 4"],
  });
});

test("it goes on as long as bytes arrive, and else names the reason of each manager", async () => {
  expect((await fetchFrom({ bytesMax: 1 })).text).toBe(TEXT);
  const { error } = await fetchFrom({ bytesMax: 0 }, { bytesMax: 0 });
  expect(error).toContain("(m1: it died; m2: it died)");
});

test("a damaged blob never arrives completely, and each sender checks its file", async () => {
  const { text, calls, error } = await fetchFrom({ text: "Abcdefghij", bytesMax: 4 }, {});
  expect(text).toBe("Abcdefghi");
  expect(calls.slice(2)).toEqual(["m1 verifies", "m2 verifies"]);
  expect(error).toContain("damaged copy");
});
