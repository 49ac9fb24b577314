// Members that run different releases of the user's program.
import { Readable } from "node:stream";
import { expect, test, vi } from "vitest";
import { z } from "zod";
import { defineKind } from "../../src/object-store/index.ts";
import { bytesOf, idsOf, kinds, LazyLog, localStore } from "./stores.ts";

const first = { flag: defineKind({ schema: z.boolean() }) };
const withMigration = (migration: (on: boolean) => unknown) => ({
  flag: defineKind({
    schema: z.object({ percent: z.number(), note: z.string().default("") }),
    indexes: { percent: (flag) => flag.percent },
    unique: ["percent"],
    migrations: [migration],
  }),
  counter: kinds.counter,
});
const second = withMigration((on) => ({ percent: on ? 100 : 0 }));

test("objects from the log and from a snapshot are migrated and indexed, and keep their version", async () => {
  const log = new LazyLog();
  const old = log.member(first);
  await old.update((tx) => tx.put("flag", "dark", true));
  const restored = localStore({ kinds: second });
  await restored.restore(1, old.snapshot());
  for (const store of [restored, log.member(second)]) {
    expect([...(await store.read()).listBy("flag", "percent", 100)]).toMatchObject([
      { id: "dark", version: 1, format: 1, value: { percent: 100, note: "" } },
    ]);
  }
});

test("an earlier release keeps newer formats and kinds whole, and refuses to read them", async () => {
  const log = new LazyLog();
  const [old, updated] = [log.member(first), log.member(second)];
  await updated.update((tx) => {
    tx.put("flag", "dark", { percent: 5 });
    tx.put("counter", "n", 1);
  });
  const flag = (await old.read()).get("flag", "dark");
  expect(() => flag?.value).toThrow(
    "flag dark has format 2, but this program knows only formats up to 1",
  );
  expect(await bytesOf(old)).toEqual(await bytesOf(updated));
});

test("a lookup conflicts with the write of a release that lacks the index", async () => {
  const log = new LazyLog();
  const [old, updated] = [log.member(first), log.member(second)];
  await updated.update((tx) => tx.put("counter", "on", 0));
  await old.update((tx) => tx.put("flag", "dark", true));
  await log.member(second).update((tx) => tx.put("counter", "other", 0));
  await updated.update((tx) => tx.put("counter", "on", tx.countBy("flag", "percent", 100)));
  expect(updated.view().get("counter", "on")?.value).toBe(1);
});

test.each([
  ["returned nothing", () => undefined],
  ["is invalid: percent", () => ({ percent: "all" })],
  ["must be synchronous", () => Promise.reject(new Error("late"))],
  ["threw", () => JSON.parse("{") as unknown],
])("a wrong migration loses nothing: %s", async (text, migration) => {
  const log = new LazyLog();
  await log.member(first).update((tx) => tx.put("flag", "dark", true));
  const wrong = log.member(withMigration(migration));
  const view = await wrong.read();
  expect(idsOf(view.list("flag"))).toEqual(["dark"]);
  expect(() => view.get("flag", "dark")?.value).toThrow(text);
  expect(() => view.listBy("flag", "percent", 100)).toThrow(text);

  const mended = localStore({ kinds: second });
  await mended.restore(1, wrong.snapshot());
  expect(mended.view().get("flag", "dark")?.value.percent).toBe(100);
  await wrong.update((tx) => tx.put("flag", "dark", { percent: 1 }));
  expect(wrong.view().countBy("flag", "percent", 1)).toBe(1);
});

test("a member that starts from a snapshot finds the same conflicts", async () => {
  const log = new LazyLog();
  const [a, b, late] = [log.member(kinds), log.member(kinds), log.member(kinds)];
  await a.update((tx) => tx.create("counter", "n", 1));
  await late.restore(1, a.snapshot());
  await expect(b.update((tx) => tx.create("counter", "n", 2))).rejects.toThrow("already exists");
  expect((await late.read()).get("counter", "n")?.value).toBe(1);
});

test("an entry and a snapshot without hidden kinds give the state that they always gave", async () => {
  const entry =
    'WGOS\x01{"base":0,"layout":1589872000,"attempt":1,"nowMs":7,"reads":[12709,5955],"searched":[16010],"writes":[16010,12709,5955],"changes":[{"kind":"user","id":"änn","format":1,"value":{"email":"a","teams":[]}}]}';
  const snapshot = Buffer.from(
    "V0dTTkFQAW4AAAB7ImluZGV4IjoxLCJjaGFuZ2VkQXQiOltbMTYwMTAsMV0sWzEyNzA5LDFdLFs1OTU1LDFdXSwibGF5b3V0IjoxNTg5ODcyMDAwLCJsYXlvdXRTaW5jZSI6MSwiY291bnRzIjp7InVzZXIiOjF9fXMAAAB7ImtpbmQiOiJ1c2VyIiwiaWQiOiLDpG5uIiwidmVyc2lvbiI6MSwiY3JlYXRlZEF0TXMiOjcsInVwZGF0ZWRBdE1zIjo3LCJmb3JtYXQiOjEsInZhbHVlIjp7ImVtYWlsIjoiYSIsInRlYW1zIjpbXX19AAAAAHKkcNg=",
    "base64",
  );
  const [applied, restored] = [localStore({ kinds }), localStore({ kinds })];
  applied.apply([{ index: 1, data: Buffer.from(entry) }]);
  await restored.restore(1, Readable.from([snapshot]));
  expect([await bytesOf(applied), await bytesOf(restored)]).toEqual([snapshot, snapshot]);
});

test("format 1 of entries and snapshots stays as it is", async () => {
  const clock = { now: () => 7, setTimer: () => () => undefined };
  const store = localStore({ kinds, clock });
  const apply = vi.spyOn(store, "apply");
  await store.update((tx) => tx.create("user", "änn", { email: "a" }));
  expect(
    Buffer.from(apply.mock.lastCall![0][0]!.data).toString().replace("\x01", " 1 "),
  ).toMatchInlineSnapshot(
    `"WGOS 1 {"base":0,"layout":3024873575,"attempt":1,"nowMs":7,"reads":[12709,5955],"searched":[16010,5472],"writes":[16010,12709,5955,5472],"changes":[{"kind":"user","id":"änn","format":1,"value":{"email":"a","teams":[]}},{"kind":"$unique","id":"user","format":1,"value":[["email",1]]}]}"`,
  );
  const bytes = await bytesOf(store);
  expect(bytes.toString("base64")).toMatchInlineSnapshot(
    `"V0dTTkFQAYMAAAB7ImluZGV4IjoxLCJjaGFuZ2VkQXQiOltbMTYwMTAsMV0sWzEyNzA5LDFdLFs1OTU1LDFdLFs1NDcyLDFdXSwibGF5b3V0IjozMDI0ODczNTc1LCJsYXlvdXRTaW5jZSI6MSwiY291bnRzIjp7IiR1bmlxdWUiOjEsInVzZXIiOjF9fWsAAAB7ImtpbmQiOiIkdW5pcXVlIiwiaWQiOiJ1c2VyIiwidmVyc2lvbiI6MSwiY3JlYXRlZEF0TXMiOjcsInVwZGF0ZWRBdE1zIjo3LCJmb3JtYXQiOjEsInZhbHVlIjpbWyJlbWFpbCIsMV1dfXMAAAB7ImtpbmQiOiJ1c2VyIiwiaWQiOiLDpG5uIiwidmVyc2lvbiI6MSwiY3JlYXRlZEF0TXMiOjcsInVwZGF0ZWRBdE1zIjo3LCJmb3JtYXQiOjEsInZhbHVlIjp7ImVtYWlsIjoiYSIsInRlYW1zIjpbXX19AAAAAJFifUA="`,
  );
  const other = localStore({ kinds });
  await other.restore(1, Readable.from([bytes]));
  expect(other.view().get("user", "änn")).toEqual(store.view().get("user", "änn"));
});
