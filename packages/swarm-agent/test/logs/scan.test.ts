import { open, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { scanFiles } from "../../src/logs/scan.ts";
import { encodeLogRecord } from "../../src/process/logs/record.ts";
import { collectAll, testFolder } from "../support/folder.ts";

/** As Go writes it. */
function docker(log: string, stream = "stdout"): string {
  const json = JSON.stringify({ log, stream, time: "2026-12-23T00:38:28.063793569Z" });
  return `${json.replaceAll("<", String.raw`\u003c`)}\n`;
}

async function find(text: string, ...contents: string[]): Promise<string[]> {
  const folder = await testFolder();
  await using opened = new AsyncDisposableStack();
  const files = contents.map(async (content, at) => {
    await writeFile(join(folder, `${at}`), content);
    return opened.use(await open(join(folder, `${at}`)));
  });
  const batches = await collectAll(scanFiles(await Promise.all(files), { text }));
  return batches.flat().map((line) => Buffer.from(line.text).toString());
}

const NOISE = docker("noise\n").repeat(3_000);

test.each(['"level":"error"', "a<b", "<", "C:\\new", "größe", "a\tb", "(a+)+$", "stdout", "2026"])(
  "%s is found as text, and only in the text",
  async (text) => {
    expect(await find(text, NOISE + docker(`1 ${text} 2\n`) + NOISE)).toEqual([`1 ${text} 2`]);
  },
);

test("a text is found across the pieces of a long line, and across files", async () => {
  const start = `${"x".repeat(16_381)}THE`;
  const first = NOISE + docker(start) + docker("between\n", "stderr");
  expect(await find("THE CAUSE", first, docker(" CAUSE\r\n") + NOISE)).toEqual([`${start} CAUSE`]);
});

test("lines of processes are found if they are long or not UTF-8", async () => {
  const texts = ["cause", "other", "\xff cause", `${"x".repeat(1_000_000)}cause`];
  const records = texts.map((text) =>
    encodeLogRecord({ stream: "stdout", timestampMs: 1, text: Buffer.from(text, "latin1") }),
  );
  expect((await find("cause", records.join(""))).map(({ length }) => length)).toEqual([
    5, 7, 1_000_005,
  ]);
});

test("damage hides no other line, and the last line needs no line break", async () => {
  const damage = `{"log":"cause\nnull\n\n${"\0".repeat(9_000_000)}\n`;
  expect(await find("cause", `${damage}${docker("cause")}{"log":"cause`)).toEqual(["cause"]);
});
