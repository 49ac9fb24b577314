// All releases must agree on these values.
import { nodeId } from "@waggle/raft";
import { createFaultVfs } from "@waggle/raft-storage/testing";
import { expect, test } from "vitest";
import { Directory } from "../src/directory.ts";
import { createMemberId, isIdOf } from "../src/member-ids.ts";
import { deriveKey } from "../src/platform.ts";

test("the key of the connections follows from the secret", async () => {
  expect(Buffer.from(await deriveKey("a secret")).toString("hex")).toBe(
    "867d238b52e79c0384fe105deec27338beda163544e573f76b75f53793936211",
  );
});

test("the id of a member begins with the hash of its name", () => {
  const ids = [0, 1 - Number.EPSILON].map((number) => createMemberId("app-0", () => number));
  expect(ids).toEqual([6_314_314_000_000_001, 6_314_314_999_999_999]);
  expect(ids.map((id) => isIdOf("app-0", id))).toEqual([true, true]);
  expect(isIdOf("app-1", nodeId(6_314_314_000_000_001))).toBe(false);
});

test("member.json of version 1 opens, also with fields of a later release", async () => {
  const members = [{ id: 7, name: "app-0", address: "app-0:7100" }];
  const record = { name: "app-0", id: 7, stage: "member", founders: [7], members, later: true };
  const vfs = createFaultVfs({ random: () => 0 });
  const file = await vfs.open("/data/member.json", "create");
  await file.write(Buffer.from(JSON.stringify({ version: 1, ...record })), 0);
  expect(await (await Directory.open("/data", { vfs })).load("app-0")).toEqual(record);
});
