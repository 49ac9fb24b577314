import { randomUUID } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { loadProject } from "@waggle/compose";
import { deployProject } from "@waggle/deploy";
import { HostSwarm } from "@waggle/local-swarm/testing";
import { loadTestImage, provideBuildx, startRegistry } from "@waggle/test-hosts";
import { PUSH_FROM_BYTES } from "../../../../../packages/deploy/src/limits.ts";
import { createLaptop, folderWith } from "../../../../../packages/deploy/test/shipping.ts";

describe("a build", { tags: ["engines"] }, () => {
  let swarm: HostSwarm;
  beforeAll(async () => {
    swarm = await HostSwarm.create({ managers: 1, workers: 0 });
    await Promise.all([loadTestImage(swarm.hosts.all), swarm.start()]);
  });
  afterAll(() => swarm.close());

  async function setup(steps: string, ignored: string) {
    const { client } = swarm.machines[0]!.node;
    const { ship, events } = await createLaptop(client);
    const context = await folderWith({
      Dockerfile: `FROM waggle-test:1\nARG WORD\n${steps}`,
      ".dockerignore": `*.log\n.dockerignore\n${ignored}`,
      "a.log": "",
      code: "one\n",
    });
    const build = { context, args: { WORD: "hello" }, network: "none" };
    const shipBuild = () => ship({ kind: "build", name: "shop_API", build });
    return { client, context, events, ship, shipBuild };
  }

  test("on a manager gives the same image again, uploads only a changed layer, and runs with a bundle", async () => {
    const { client, ship, shipBuild, context, events } = await setup("COPY . /app", "");
    const first = await shipBuild();
    expect(first).toMatch(/^waggle\.invalid\/shop_api@sha256:/);
    await writeFile(join(context, "a.log"), "ignored");
    expect(await shipBuild()).toBe(first);
    await writeFile(join(context, "code"), "two\n");
    events.length = 0;
    const Image = await shipBuild();
    const uploads = events.filter((event) => event.type === "uploading");
    expect(uploads.map(({ bytes }) => bytes < 1e6)).toEqual([true]);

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
    ["the classic builder", ""],
    ["BuildKit", "--chmod=644"],
  ])("by %s on a manager leaves no secret file there", async (_, option) => {
    const { host, node } = swarm.machines[0]!;
    const marker = randomUUID();
    const directory = await folderWith({
      "compose.yaml": "name: leak\nservices: { web: { build: { context: ., network: none } } }",
      ".env": `DB_PASSWORD=${marker}\n`,
      Dockerfile: [
        `FROM waggle-test:1\nCOPY ${option} . /src`,
        "FROM waggle-test:1\nCOPY --from=0 /src/.env /copy\nRUN rm /copy",
      ].join("\n"),
    });
    const { env } = (await createLaptop(node.client)).deployment;
    await expect(
      deployProject(node.client, await loadProject({ directory }), { env }),
    ).rejects.toMatchObject({ hazards: [{ Code: "secret-file" }] });
    const root = (await host.docker(["info", "--format={{.DockerRootDir}}"])).trim();
    const search = 'grep -rlsF "$0" "$1" || true';
    await expect.poll(() => host.run(["sh", "-c", search, marker, root])).toBe("");
  });

  test("by a local Engine does not save a large image again for a small change", async () => {
    const { host, node } = swarm.machines[0]!;
    const context = await folderWith({
      Dockerfile:
        "FROM waggle-test:1\nCOPY large /\nCOPY code /\nENV A=b\nCMD echo $A $(cat /code); sleep 1000",
      large: "x".repeat(PUSH_FROM_BYTES),
    });
    const program = fileURLToPath(new URL("ship-on-host.ts", import.meta.url));
    const argv = [
      process.execPath,
      "--conditions=@waggle/source",
      program,
      node.socketPath,
      context,
    ];
    const env = { HOME: await folderWith(), DOCKER_HOST: `unix://${host.engineSocket}` };
    await provideBuildx(join(env.HOME, ".docker"));
    const ship = async (code: string): Promise<string> => {
      await writeFile(join(context, "code"), code);
      return (await host.run(argv, { env })).trim();
    };
    const since = `--since=${Date.now() / 1_000}`;
    await ship("one");
    const Image = await ship("two");
    const events = ["events", since, `--until=${Date.now() / 1_000}`, "--format={{.Action}}"];
    expect((await host.docker(events)).match(/^(?:save|untag)$/gm)).toEqual(["save", "untag"]);
    await node.client.services.create({
      Name: "large",
      TaskTemplate: { ContainerSpec: { Image } },
    });
    await expect
      .poll(() => swarm.docker(["service", "logs", "--raw", "large"]))
      .toMatch(/^b two$/m);
  });

  test(
    "on a manager takes a private base whose layers came as an upload before",
    { tags: ["registry"] },
    async () => {
      const { host, node } = swarm.machines[0]!;
      await using registry = await startRegistry(host, { username: "ada", password: "secret" });
      const image = `${registry.address}/base:1`;
      await host.docker(["build", "--tag", image, "-"], {
        input: "FROM waggle-test:1\nWORKDIR /base",
      });
      await host.docker(["login", "-u", "ada", "--password-stdin", registry.address], {
        input: "secret",
      });
      await host.docker(["push", image]);
      const first = await createLaptop(node.client, { DOCKER_HOST: `unix://${host.engineSocket}` });
      const Image = await first.ship({ kind: "image", name: "base", image, pullPolicy: "never" });
      await host.docker(["rmi", image]);
      const ContainerSpec = { Image, Command: ["sh", "-c", "pwd; sleep 1000"] };
      await node.client.services.create({ Name: "base", TaskTemplate: { ContainerSpec } });
      await expect
        .poll(() => swarm.docker(["service", "logs", "--raw", "base"]))
        .toContain("/base");

      const auths = { [registry.address]: { auth: btoa("ada:secret") } };
      const { ship, events } = await createLaptop(node.client, {
        DOCKER_AUTH_CONFIG: JSON.stringify({ auths }),
      });
      for (const step of ["COPY Dockerfile /", "COPY --chmod=600 Dockerfile /"]) {
        const context = await folderWith({ Dockerfile: `FROM ${image}\n${step}` });
        await ship({ kind: "build", name: "shop_next", build: { context, pull: true } });
        expect(events.splice(0).filter(({ type }) => type === "uploading")).toHaveLength(1);
      }

      // Without `pull`, the Engine's own image of that name comes first. Only that one lacks the
      // folder.
      await host.docker(["tag", "waggle-test:1", image]);
      const Dockerfile = `FROM ${image}\nRUN --mount=target=/app test ! -e /base`;
      const build = { context: await folderWith({ Dockerfile }), network: "none" };
      await ship({ kind: "build", name: "shop_next", build });
    },
  );

  test(
    "never takes a registry's image for a base that the project builds",
    { tags: ["registry"] },
    async () => {
      const { host, node } = swarm.machines[0]!;
      await using registry = await startRegistry(host);
      const image = `${registry.address}/open:1`;
      await host.docker(["tag", "waggle-test:1", image]);
      await host.docker(["push", image]);
      const sourceOf = async (name: string, Dockerfile: string) =>
        ({
          kind: "build",
          name,
          build: { context: await folderWith({ Dockerfile }), network: "none" },
        }) as const;
      const base = {
        ...(await sourceOf("base", "FROM waggle-test:1\nWORKDIR /new")),
        aliases: [image],
      };
      const web = await sourceOf("web", `FROM ${image}\nRUN --mount=target=/app test -d /new`);
      const { ship } = await createLaptop(node.client);
      const hasContainerd = (await host.docker(["info"])).includes("io.containerd.snapshotter");
      expect(await ship(web, { projectSources: [base, web] }).catch(String)).toMatch(
        hasContainerd ? `the Engine took ${image} from its registry` : /^waggle\.invalid\/web@/,
      );
    },
  );

  test.each([
    ["the classic builder", "COPY . /app\nRUN", "Dockerfile", "hello code ."],
    ["BuildKit", "RUN --mount=target=/app", "", "hello Dockerfile code ."],
  ])("shows the output of %s if it fails", async (_, start, ignored, line) => {
    const steps = `${start} echo $WORD $(ls -A /app) .; exit 3`;
    const { shipBuild, events } = await setup(steps, ignored);
    await expect(shipBuild()).rejects.toThrow(/^shop_API: the build failed: .*3\. No service/);
    expect(events.find((event) => event.type === "build-failed")?.output).toContain(`\n${line}\n`);
  });
});
