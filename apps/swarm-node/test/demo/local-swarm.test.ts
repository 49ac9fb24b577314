import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createTestNode, formSwarm } from "@waggle/local-swarm/testing";
import { afterEach, beforeEach, describe, expect, it } from "vitest";

describe("a node in its own process", () => {
  let directory: string;
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), "waggle-local-"));
  });
  afterEach(() => rm(directory, { recursive: true, force: true }));

  it("fails with its output if it stops while starting", async () => {
    const script = 'console.error("out of luck"); process.exit(1)';
    const launcher = [process.execPath, "-e", script, "--"];
    const node = createTestNode({ name: "one", directory, launcher });
    await expect(node.start()).rejects.toMatchObject({
      name: "NodeError",
      code: "unavailable",
      message: expect.stringMatching(
        /node one stopped while it was starting:\n.*out of luck/s,
      ) as string,
    });
    await node.stop();
    expect(node.pid).toBeUndefined();
    node.client.close();
  });

  it("can be stopped if it could not be started", async () => {
    const launcher = [join(directory, "no such program")];
    const node = createTestNode({ name: "one", directory, launcher });
    await expect(node.start()).rejects.toMatchObject({ code: "unavailable" });
    node.signal("SIGTERM");
    await node.stop();
    await node.exited();
    node.client.close();
  });

  it("a swarm needs at least one manager", async () => {
    await expect(formSwarm([], [])).rejects.toMatchObject({ code: "invalid-argument" });
  });
});
