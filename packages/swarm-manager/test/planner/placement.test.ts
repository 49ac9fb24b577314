import type { Placement, TaskSpec } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { hasPlatform, meetsConstraints } from "../../src/planner/placement.ts";
import { makeNode, taskSpec } from "./fixtures.ts";

const description = makeNode("mac").description!;
const mac = makeNode("mac", {
  description: {
    ...description,
    platform: { os: "darwin", architecture: "arm64" },
    engine: { ...description.engine, features: ["engine-platform:linux/x86_64"] },
  },
});

function specOf(image: string, placement: Partial<Placement>): TaskSpec {
  return {
    ...taskSpec,
    container: { ...taskSpec.container, image },
    placement: { ...taskSpec.placement, ...placement },
  };
}

test.for([
  ["nginx", "linux", "amd64", true],
  ["nginx", "darwin", "arm64", false],
  ["process", "linux", "amd64", false],
  ["process", "darwin", "arm64", true],
] as const)(
  "on a Mac, the image %s has the platform %s/%s: %s",
  ([image, os, architecture, fits]) => {
    expect(hasPlatform(mac, specOf(image, { platforms: [{ os, architecture }] }))).toBe(fits);
    for (const constraint of [`node.platform.os==${os}`, `node.platform.arch==${architecture}`]) {
      expect(meetsConstraints(mac, specOf(image, { constraints: [constraint] }))).toBe(fits);
    }
  },
);
