import { expect, test } from "vitest";
import type { TarEntry } from "../src/swarm/tar/header.ts";
import { validateArchiveStream } from "../src/internal.ts";

const END = "\0".repeat(1024);

function entry(name: string, content = "", type = "0"): string {
  const size = content.length.toString(8).padEnd(24, "\0");
  const header = (sum: string) => `${name.padEnd(124, "\0")}${size}${sum}${type}`.padEnd(512, "\0");
  const sum = Buffer.from(header(" ".repeat(8)), "latin1").reduce((all, byte) => all + byte, 0);
  const padded = content.padEnd(Math.ceil(content.length / 512) * 512, "\0");
  return header(sum.toString(8).padEnd(8, "\0")) + padded;
}

/** The archive arrives in parts that are no whole blocks. */
async function pass(archive: string, failure?: Error) {
  async function* parts(): AsyncGenerator<Uint8Array> {
    for (let at = 0; at < archive.length; at += 700) {
      yield await Promise.resolve(Buffer.from(archive.slice(at, at + 700), "latin1"));
    }
    if (failure !== undefined) throw failure;
  }
  const entries: TarEntry[] = [];
  let passed = "";
  try {
    for await (const data of validateArchiveStream(parts(), {
      entry: (each) => entries.push(each),
    })) {
      passed += Buffer.from(data).toString("latin1");
    }
    return { passed, entries };
  } catch (error) {
    return { passed, entries, error: (error as Error).message };
  }
}

const FILES = entry("zeros", "\0".repeat(2_000)) + entry("orders", "42");

test("a whole archive passes, and long names keep their bytes", async () => {
  const named =
    entry("x", "12 path=a\xff\n\n", "x") + entry("a") + entry("L", "long\0", "L") + entry("l");
  const { passed, entries } = await pass(FILES + named + END + END);
  expect(passed).toBe(FILES + named + END);
  expect(entries.map(({ name }) => name)).toEqual(["zeros", "orders", "a\xff\n", "long"]);
});

test("an archive that is cut anywhere is refused, also after zeros of a file", async () => {
  for (let length = 512; length < FILES.length + END.length; length += 256) {
    expect((await pass((FILES + END).slice(0, length))).error).toContain("no end mark");
  }
});

test.each([
  ["", "at least one entry"],
  [END, "at least one entry"],
  ["text".repeat(999), "not an uncompressed tar archive"],
  [FILES + "x".repeat(512) + END, "damaged header"],
  [FILES + END + FILES + END, "after its end mark"],
  [entry("x", "0 a=b\n", "x") + FILES + END, "damaged extended header"],
  [entry("x", "x".repeat(3_000_000), "x"), "a header of more than"],
])("other data are refused (%#)", async (archive, reason) => {
  expect((await pass(archive)).error).toContain(reason);
});

test("the end mark is not passed on if the source fails after it", async () => {
  expect(await pass(FILES + END, new Error("lost"))).toMatchObject({
    passed: FILES,
    error: "lost",
  });
});
