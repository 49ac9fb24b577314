import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { HostSwarm } from "@waggle/local-swarm/testing";
import { loadTestImage } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createLaptop, folderWith } from "../deploy/shipping.ts";

describe("a build on a manager, for a machine without an Engine", { tags: ["engines"] }, () => {
  let swarm: HostSwarm;
  beforeAll(async () => {
    swarm = await HostSwarm.create({ managers: 1, workers: 0 });
    await Promise.all([loadTestImage(swarm.hosts.all), swarm.start()]);
  });
  afterAll(() => swarm.close());

  async function setup(steps: string, ignored: string) {
    const { client } = swarm.machines[0]!.node;
    const { ship, printed } = await createLaptop(client);
    const context = await folderWith({
      Dockerfile: `FROM waggle-test:1\nARG WORD\n${steps}`,
      ".dockerignore": `*.log\n.dockerignore\n${ignored}`,
      "a.log": "",
      code: "one\n",
    });
    const build = { context, args: { WORD: "hello" }, network: "none" };
    const shipBuild = () => ship({ kind: "build", name: "shop_API", build });
    return { client, context, printed, ship, shipBuild };
  }

  test("gives the same image again, uploads only a changed layer, and runs with a bundle", async () => {
    const { client, ship, shipBuild, context, printed } = await setup("COPY . /app", "");
    const first = await shipBuild();
    expect(first).toMatch(/^waggle\.invalid\/shop_api@sha256:/);
    await writeFile(join(context, "a.log"), "ignored");
    expect(await shipBuild()).toBe(first);
    await writeFile(join(context, "code"), "two\n");
    printed.length = 0;
    const Image = await shipBuild();
    expect(printed.join("").match(/uploading.*/g)).toEqual([expect.stringMatching(/ \d+ kB$/)]);

    const path = await folderWith({ page: "mounted\n" });
    const Source = await ship({ kind: "folder", name: "shop_site", path });
    const ContainerSpec = {
      Image,
      Command: ["sh", "-c", "exec 2>&1; cat /app/code /site/page; touch /site/page; sleep 1000"],
      Mounts: [{ Type: "bundle", Source, Target: "/site" }],
    } as const;
    await client.services.create({ Name: "api", TaskTemplate: { ContainerSpec } });
    await expect
      .poll(() => swarm.docker(["service", "logs", "--raw", "api"]))
      .toMatch(/^two\nmounted\n.*Read-only file system/);
  });

  test.each([
    ["the classic builder", "COPY . /app\nRUN", "Dockerfile", "hello code ."],
    ["BuildKit", "RUN --mount=target=/app", "", "hello Dockerfile code ."],
  ])("shows the output of %s if it fails", async (_, start, ignored, line) => {
    const steps = `${start} echo $WORD $(ls -A /app) .; exit 3`;
    const { shipBuild, printed } = await setup(steps, ignored);
    await expect(shipBuild()).rejects.toThrow(/^shop_API: the build failed: .*3\. No service/);
    expect(printed.join("")).toContain(`\n${line}\n`);
  });
});
