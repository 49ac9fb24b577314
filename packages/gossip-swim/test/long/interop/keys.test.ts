// @module-tag serf
import { expect, test } from "vitest";
import { newKey, sees } from "./agents.ts";
import { startOurs } from "./our-agent.ts";
import { startPair } from "./pair.ts";
import { insist } from "./serf-agent.ts";

test("key rotation through `serf keys` includes our node", { timeout: 60_000 }, async () => {
  const [oldKey, key] = [newKey(), newKey()];
  const { serf, ours } = await startPair(oldKey, "ours");
  await insist(serf, ["keys", `-install=${key}`], "Successfully installed");
  const both = await insist(serf, ["keys", "-list"], `${key}  [2/2]`);
  expect(both).toContain(`${oldKey}  [2/2]`);
  await insist(serf, ["keys", `-use=${key}`], "Successfully changed");
  await insist(serf, ["keys", `-remove=${oldKey}`], "Successfully removed");
  const last = await insist(serf, ["keys", "-list"], `${key}  [2/2]`);
  expect(last).not.toContain(oldKey);
  // Whoever has only the new key understands our node, and is understood.
  const guest = await startOurs({ name: "g", at: "127.0.0.13", join: ours, key }, "--serf");
  await sees(guest, ours, { status: "alive" });
  await sees(ours, guest, { status: "alive" });
  await sees(serf, guest, { status: "alive" });
});
