// A rotation of the root that one node misses, on real nodes in this process.
import { createDocker, lines } from "@waggle/local-swarm/testing";
import { beforeAll, expect, it, vi } from "vitest";
import { startLocalNode, TIMEOUT_MS, useLocalNode } from "../local-node.ts";

const { cli, pathOf } = useLocalNode();
let printed = "";

function untilStatus(line: RegExp): Promise<void> {
  return vi.waitFor(async () => expect(await cli("ca status")).toMatch(line), TIMEOUT_MS / 4);
}

beforeAll(async () => {
  const worker = await startLocalNode("two", pathOf("two"));
  const socket = `--socket=${worker.socketPath}`;
  try {
    await cli(`${/join --token .*/.exec(await cli("join-token worker"))?.[0]} ${socket}`);
    await untilStatus(/ two +ready +current\n/);
    await cli(`leave ${socket}`);
  } finally {
    await worker.stop();
  }
  await untilStatus(/ two +down /);
  printed = await cli("ca rotate --compromised");
}, TIMEOUT_MS);

it("`ca rotate --compromised` says that nodes that are down must join again", async () => {
  expect(lines(printed)).toEqual([
    "The root and the join tokens were replaced.",
    "If autolock is on, store the new key: `swarm-node unlock-key`.",
    "Nodes that are down must join again. `swarm-node ca status` lists them.",
  ]);
  expect(await cli("ca status")).toMatch(/ two +down +old root\n/);
});

it("docker shows which node needs the rotation", { tags: ["docker"] }, async () => {
  const docker = createDocker({ directory: pathOf(""), socketPath: pathOf("docker.sock") });
  await expect
    .poll(() => docker.run("node", "ls", "--format", "{{.Hostname}} {{.TLSStatus}}"))
    .toBe("one Ready\ntwo Needs Rotation\n");
});
