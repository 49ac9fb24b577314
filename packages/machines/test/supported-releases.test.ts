import type { Client, NodeJson } from "@waggle/client";
import { expect, test } from "vitest";
import { fetchStateVersion, requireSupportedNodes } from "../src/supported-releases.ts";

const INSTALLED = { "waggle.ssh": "ssh://root@box" };
const node = (ID: string, WaggleVersion?: string, State = "ready", Labels: object = INSTALLED) =>
  ({
    ID,
    Spec: { Labels },
    Description: { Platform: {}, WaggleVersion },
    Status: { State },
  }) as NodeJson;

test("nodes from 0.30.0 on are accepted, and those that have never connected", () => {
  const unseen = [{ Description: {} }, {}] as NodeJson[];
  const nodes = [node("a", "0.30.0"), node("b", "0.100.0"), node("c", "1.0.0"), ...unseen];
  expect(() => requireSupportedNodes(nodes)).not.toThrow();
});

test("each older node is named, with the upgrade step", () => {
  const nodes = [node("a", "0.30.0"), node("b", "0.29.0"), node("c"), node("d", "0.9.0", "down")];
  expect(() => requireSupportedNodes(nodes)).toThrow(
    /Nothing was changed. Update all machines to 0.30.0 first.*\n {2}b has 0.29.0.\n {2}c has an unknown release.\n {2}d has 0.9.0.*machine rm d --force`.$/,
  );
});

test("only a node that may be embedded can be skipped", () => {
  const embedded = node("a", "0.1.0", "ready", {});
  expect(() => requireSupportedNodes([embedded])).toThrow("embeds a node, add --force");
  expect(() => requireSupportedNodes([embedded], true)).not.toThrow();
  expect(() => requireSupportedNodes([node("b", "0.1.0")], true)).toThrow("b has 0.1.0");
});

test("a state version that another machine holds below that of 0.30.0 is refused", async () => {
  const fetchFrom = (StateVersion?: number) =>
    fetchStateVersion({ swarm: { inspect: () => Promise.resolve({ StateVersion }) } } as Client);
  expect(await fetchFrom(20)).toBe(20);
  await expect(fetchFrom(19)).rejects.toThrow("still held");
  await expect(fetchFrom(undefined)).rejects.toThrow("still held");
});
