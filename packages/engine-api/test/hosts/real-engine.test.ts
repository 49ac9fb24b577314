import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  type CommandError,
  type CommandOptions,
  createHosts,
  type Host,
  type Hosts,
  loadTestImage,
  startRegistry,
} from "@waggle/test-hosts";
import { createEventHistory } from "../../src/index.ts";
import { type Engine, openEngine } from "../support/engine.ts";

const IMAGE = "waggle-test:1";

describe("with a real Docker Engine", { tags: ["engines"], timeout: 60_000 }, () => {
  let hosts: Hosts;
  let host: Host;
  let engine: Engine;
  let directory: string;

  beforeAll(async () => {
    hosts = await createHosts({ count: 1, engines: true });
    host = hosts.all[0]!;
    await loadTestImage(host);
    engine = await openEngine();
    engine.engineSocket = host.engineSocket;
    engine.swarm.run();
    directory = await mkdtemp(join(tmpdir(), "engine-api-"));
  }, 60_000);

  afterAll(async () => {
    await engine.close();
    await hosts.close();
    await rm(directory, { recursive: true });
  });

  /** The docker command line, against this API and not the Engine itself. */
  const docker = (args: readonly string[], options: CommandOptions = {}): Promise<string> =>
    host.docker(args, {
      ...options,
      env: { DOCKER_HOST: `unix://${engine.socketPath}`, ...options.env },
    });
  const refusal = (...args: readonly string[]): Promise<string> =>
    docker(args).then(
      () => "",
      (error: unknown) => (error as CommandError).message,
    );

  test("the command line sees swarm and Engine as one daemon", async () => {
    const { Version: engineVersion } = JSON.parse(
      await host.docker(["version", "--format", "{{json .Server}}"]),
    ) as { readonly Version: string };
    const version = await docker(["version"]);
    expect(version).toMatch(
      new RegExp(`Engine:\n +Version: +${engineVersion.replace("+", "\\+")}`),
    );
    expect(version).toMatch(/Waggle:\n +Version: +0\.1\.0/);
    const info = await docker(["info"]);
    expect(info).toMatch(/Storage Driver: /);
    expect(info).toMatch(/Images: 1\n/);
    expect(info).toMatch(/Swarm: active\n +NodeID: queen0+\n +Is Manager: true/);
    const used = await docker(["version", "--format", "{{.Client.APIVersion}}"]);
    const own = await host.docker(["version", "--format", "{{.Client.APIVersion}}"]);
    expect(used).toBe(own);
    expect(await docker(["node", "ls", "-q"])).toMatch(/queen/);
  });

  test("`docker run` takes input of any size", async () => {
    expect(await docker(["run", "--rm", IMAGE, "echo", "hello"])).toBe("hello\n");
    const echoed = await docker(["run", "--rm", "-i", IMAGE, "cat"], { input: "to and fro" });
    expect(echoed).toBe("to and fro");
    const big = "x".repeat(3_000_000);
    expect(await docker(["run", "--rm", "-i", IMAGE, "wc", "-c"], { input: big })).toBe(
      "3000000\n",
    );
    expect(await refusal("run", "--rm", IMAGE, "sh", "-c", "exit 7")).toMatch(/7/);
  });

  test("exec, logs, stats, cp and rm", async () => {
    const run = [
      "run",
      "-d",
      "--name",
      "box",
      IMAGE,
      "sh",
      "-c",
      "echo out; echo err >&2; sleep 99",
    ];
    const id = (await docker(run)).trim();
    expect(await docker(["ps", "-q", "--no-trunc"])).toBe(`${id}\n`);
    expect(await docker(["exec", "box", "echo", "inside"])).toBe("inside\n");
    expect(await docker(["exec", "-i", "box", "sh"], { input: "echo $((6 * 7))\n" })).toBe("42\n");
    expect(await docker(["logs", "box"])).toBe("out\n");
    expect(await docker(["stats", "--no-stream", "--format", "{{.Name}}"])).toBe("box\n");
    const file = join(directory, "copied");
    await writeFile(file, "content");
    await docker(["cp", file, "box:/copied"]);
    await docker(["cp", "box:/copied", `${file}.back`]);
    expect(await readFile(`${file}.back`, "utf8")).toBe("content");
    expect(await refusal("exec", "nobody", "true")).toMatch(/No such container: nobody/);
    expect(await docker(["rm", "-f", "box"])).toBe("box\n");
  });

  const build = async (tag: string, env: NonNullable<CommandOptions["env"]>): Promise<void> => {
    const context = await mkdtemp(join(directory, "context-"));
    await writeFile(join(context, "Dockerfile"), `FROM ${IMAGE}\nCOPY a /a\nRUN cat /a > /b\n`);
    await writeFile(join(context, "a"), `made as ${tag}`);
    await docker(["build", "-q", "-t", tag, context], { env });
    expect(await docker(["run", "--rm", tag, "cat", "/b"])).toBe(`made as ${tag}`);
    await docker(["image", "rm", tag]);
  };

  test("build with the classic builder", () => build("built:classic", { DOCKER_BUILDKIT: "0" }));

  test("build with BuildKit", async ({ skip }) => {
    // The distribution's command line has BuildKit built in, or its plugin beside it.
    const env = { DOCKER_BUILDKIT: "1", PATH: "/usr/bin:/bin" };
    const hasBuildKit = await docker(["build", "--help"], { env }).then(
      () => true,
      () => false,
    );
    if (!hasBuildKit) skip("there is no BuildKit client: apt-get install docker-buildx");
    await build("built:kit", env);
  });

  test("volumes, and networks of both kinds", async () => {
    await docker(["volume", "create", "data"]);
    expect(await docker(["volume", "ls", "-q"])).toBe("data\n");
    await docker(["volume", "rm", "data"]);
    await docker(["network", "create", "near"]);
    await docker(["network", "create", "-d", "overlay", "far"]);
    const listed = await docker(["network", "ls", "--format", "{{.Name}} {{.Scope}}"]);
    expect(listed.trim().split("\n").sort()).toEqual([
      "bridge local",
      "far swarm",
      "host local",
      "near local",
      "none local",
    ]);
    const inspected = await docker(["network", "inspect", "near", "far", "-f", "{{.Driver}}"]);
    expect(inspected).toBe("bridge\noverlay\n");
    expect(await docker(["run", "--rm", "--network", "near", IMAGE, "echo", "joined"])).toBe(
      "joined\n",
    );
    expect(await refusal("network", "create", "-d", "overlay", "near")).toMatch(/already exists/);
    const create = ["service", "create", "-d", "--name", "web", "--network"];
    expect(await refusal(...create, "near", "process", "true")).toMatch(
      /cannot be used with services|network near not found/,
    );
    await docker([...create, "host", "--no-resolve-image", IMAGE]);
    expect(
      (await engine.swarm.control.listServices())[0]!.service.spec.task.container.engineNetwork,
    ).toBe("host");
    await docker(["service", "rm", "web"]);
    expect((await docker(["network", "prune", "-f"])).trim().split("\n").sort()).toEqual([
      "Deleted Networks:",
      "far",
      "near",
    ]);
  });

  test(
    "images are pinned by the digest that the registry has",
    { tags: ["registry"] },
    async () => {
      await using registry = await startRegistry(host, { username: "me", password: "secret" });
      const image = `${registry.address}/web:1`;
      await docker(["login", "-u", "me", "--password-stdin", registry.address], {
        input: "secret",
      });
      await docker(["tag", IMAGE, image]);
      await docker(["push", "-q", image]);
      await docker(["pull", "-q", image]);
      await docker(["service", "create", "-d", "--name", "web", "--with-registry-auth", image]);
      const [view] = await engine.swarm.control.listServices();
      expect(view!.service.spec.task.container.image).toMatch(/\/web:1@sha256:[0-9a-f]{64}$/);
      expect(view!.service.spec.task.placement.platforms).toMatchObject([{ os: "linux" }]);
      await docker(["service", "rm", "web"]);
    },
  );

  test("events of the engine", async () => {
    const since = String(Math.floor(Date.now() / 1_000));
    await docker(["run", "--rm", "--name", "short", IMAGE, "true"]);
    const until = String(Math.ceil(Date.now() / 1_000));
    const events = await docker(["events", "--since", since, "--until", until]);
    expect(events).toMatch(/container die .*name=short/);
  });

  test("events of the engine and of the swarm are one stream, in the order of their times", async () => {
    const history = createEventHistory(engine.swarm.store);
    engine.ports.events = () => ({ history, catchUp: () => Promise.resolve() });
    engine.ports.now = Date.now;
    await docker(["volume", "create", "order-1"]);
    await docker(["config", "create", "order-2", "/etc/passwd"]);
    await docker(["volume", "create", "order-3"]);
    const format = ["--format", "{{.Scope}} {{.Type}}", "--filter", "volume=order"];
    // The first request ends in the past, the second one in the future.
    for (const aheadMs of [2, 1_500]) {
      const until = ((Date.now() + aheadMs) / 1_000).toFixed(3);
      const events = await docker(["events", "--since", "1", "--until", until, ...format]);
      expect(events.trim().split("\n")).toEqual(["local volume", "swarm config", "local volume"]);
    }
  });
});
