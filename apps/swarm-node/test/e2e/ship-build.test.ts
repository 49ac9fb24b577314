import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createHosts, type Hosts, loadTestImage } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createLaptop, createManager, folderWith } from "../deploy/shipping.ts";

describe("a build by a real Engine", { tags: ["engines"] }, () => {
  let hosts: Hosts;
  beforeAll(async () => {
    hosts = await createHosts({ count: 1, engines: true });
    await loadTestImage(hosts.all);
  });
  afterAll(() => hosts.close());

  async function setup(steps: string) {
    const manager = createManager();
    const env = { DOCKER_HOST: `unix://${hosts.get("h1").engineSocket}` };
    const { ship, printed } = await createLaptop(manager.client, env);
    const context = await folderWith({
      Dockerfile: `FROM waggle-test:1\nARG WORD\n${steps}`,
      ".dockerignore": "*.log\nDockerfile",
      "a.log": "",
      code: "one",
    });
    const build = { context, args: { WORD: "hello" }, network: "none" };
    const shipBuild = () => ship({ kind: "build", name: "shop_API", build });
    return { ...manager, context, printed, shipBuild };
  }

  test("gives the same image again, and uploads only the layer that has changed", async () => {
    const { shipBuild, context, uploads, manifestOf } = await setup("COPY . /app");
    const first = await shipBuild();
    expect(first).toMatch(/^waggle\.invalid\/shop_api@sha256:/);
    await writeFile(join(context, "a.log"), "ignored");
    expect(await shipBuild()).toBe(first);
    await writeFile(join(context, "code"), "two");
    uploads.length = 0;
    const { layers } = manifestOf(await shipBuild());
    expect(layers.map(({ digest }) => uploads.includes(digest))).toEqual([false, true]);
  });

  test.each([
    ["the classic builder", "COPY . /app\nRUN"],
    ["BuildKit", "RUN --mount=target=/app"],
  ])("shows the output of %s if it fails", async (_, start) => {
    const { shipBuild, printed } = await setup(`${start} echo $WORD $(ls -A /app) .; exit 3`);
    await expect(shipBuild()).rejects.toThrow(/^shop_API: the build failed: .*3\. No service/);
    expect(printed.join("")).toContain("hello code .\n");
  });
});
