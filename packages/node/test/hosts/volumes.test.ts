import { createHosts, type Hosts, loadTestImage } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { volumeCases } from "../volumes/cases.ts";
import { withEngineNode } from "../volumes/engine-node.ts";
import { runRandomCalls } from "../volumes/random-calls.ts";
import { withSimulatedNode } from "../volumes/simulated-node.ts";
import type { VolumeNode } from "../volumes/volume-node.ts";

const SEED = Number(process.env["TEST_SEED"] ?? 1);

describe("the volumes of a real Engine", { tags: ["engines"] }, () => {
  let hosts: Hosts;
  let image: string;
  beforeAll(async () => {
    hosts = await createHosts({ count: 1, engines: true });
    image = await loadTestImage(hosts.get("h1"));
  });
  afterAll(() => hosts.close());

  for (const [name, run] of Object.entries(volumeCases)) {
    test(name, () => withEngineNode(hosts.get("h1"), image, run));
  }

  test("random calls have the same effects as on simulated volumes", async () => {
    const run = (node: VolumeNode) => runRandomCalls(node, SEED, 100);
    const real = await withEngineNode(hosts.get("h1"), image, run);
    expect(await withSimulatedNode(run)).toEqual(real);
  }, 240_000);
});
