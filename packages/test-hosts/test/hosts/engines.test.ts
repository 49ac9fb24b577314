// @module-tag engines
import { once } from "node:events";
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { createHosts, type Hosts, loadPostgresImage, loadTestImage } from "../../src/index.ts";
import { startSleeper } from "./sleeper.ts";
import { findTraces, tracesOf } from "./traces.ts";

describe("hosts with Engines", () => {
  let hosts: Hosts;
  let imageId: string;

  beforeAll(async () => {
    hosts = await createHosts({ count: 2, engines: true, engineFlags: ["--live-restore"] });
    imageId = await loadTestImage(hosts.all);
  });

  afterAll(() => hosts.close());

  test("run containers of the same image, and are different Engines", async () => {
    const ids = hosts.all.map(async (host) => {
      expect(await host.docker(["image", "inspect", "-f", "{{.Id}}", "waggle-test:1"])).toBe(
        `${imageId}\n`,
      );
      expect(await host.docker(["run", "--rm", "-u", "app", "waggle-test:1", "id", "-u"])).toBe(
        "1000\n",
      );
      return host.docker(["info", "-f", "{{.ID}} {{.Name}}"]);
    });
    const [first, second] = await Promise.all(ids);
    expect(first).toMatch(/ h1\n$/);
    expect(second).toMatch(/ h2\n$/);
    expect(first!.split(" ")[0]).not.toBe(second!.split(" ")[0]);
  });

  test(
    "keep images in containerd and have buildx, as new servers do",
    { tags: ["new-engine"] },
    async () => {
      const host = hosts.get("h1");
      expect(await host.docker(["info", "-f", "{{.DriverStatus}}"])).toContain(
        "io.containerd.snapshotter",
      );
      expect(await host.docker(["buildx", "version"])).toContain("buildx");
    },
  );

  test("a container outlives its Engine, which finds it again", async () => {
    const host = hosts.get("h1");
    await host.docker(["run", "-d", "--name", "lasting", "waggle-test:1", "sleep", "1000"]);
    const state = (): Promise<string> =>
      host.docker(["inspect", "-f", "{{.State.Running}} {{.State.Pid}}", "lasting"]);
    const before = await state();
    expect(before).toMatch(/^true /);
    await host.killEngine();
    await expect(state()).rejects.toThrow("Cannot connect");
    await host.startEngine();
    expect(await state()).toBe(before);
    await host.stopEngine();
    await host.startEngine();
    expect(await state()).toBe(before);
  });

  test("a frozen Engine answers only after it is thawed", async () => {
    const host = hosts.get("h1");
    await host.freezeEngine();
    await expect(host.docker(["ps"], { timeoutMs: 500 })).rejects.toThrow("SIGKILL");
    await host.thawEngine();
    expect(await host.docker(["ps"])).toContain("CONTAINER ID");
  });

  test("an image can have programs of this machine, with their libraries", async () => {
    const host = hosts.get("h2");
    const reference = "waggle-test:programs";
    await loadTestImage(host, { reference, programs: ["nsenter"], folders: ["/data"] });
    const run = ["run", "--rm", "-u", "nobody", reference];
    expect(await host.docker([...run, "nsenter", "--version"])).toContain("util-linux");
    await host.docker([...run, "touch", "/data/file"]);
    await expect(loadTestImage(host, { programs: ["no-such-program"] })).rejects.toThrow(
      "this machine has no no-such-program",
    );
  });

  test("the image of PostgreSQL keeps its rows in a volume", { tags: ["postgres"] }, async () => {
    const host = hosts.get("h1");
    await loadPostgresImage(host);
    const query = async (sql: string): Promise<string> => {
      const volume = "--volume=rows:/var/lib/postgresql/data";
      const id = (await host.docker(["run", "-d", volume, "waggle-postgres:1"])).trim();
      await expect.poll(() => host.docker(["exec", id, "pg_isready"])).toContain("accepting");
      const output = await host.docker(["exec", id, "psql", "-Atc", sql]);
      await host.docker(["stop", id]);
      return output;
    };
    await query("create table kept as select 7");
    expect(await query("table kept")).toBe("7\n");
  });

  test("a crash ends containers and programs of that host only, which can come back", async () => {
    const [crashed, other] = [hosts.get("h1"), hosts.get("h2")];
    const run = ["run", "-d", "--name", "victim", "waggle-test:1", "sleep", "1000"];
    await Promise.all([crashed, other].map((host) => host.docker(run)));
    const program = once(await startSleeper(crashed), "exit");
    await crashed.crash();
    expect(await program).toEqual([null, "SIGKILL"]);
    const isRunning = ["inspect", "-f", "{{.State.Running}}", "victim"];
    await expect(crashed.docker(isRunning)).rejects.toThrow("Cannot connect");
    expect(await other.docker(isRunning)).toBe("true\n");
    expect(await crashed.run(["ip", "-brief", "link"])).toMatch(/^lo .*\neth0@.*\n$/);
    await crashed.reconnect();
    // Another process may have got the pid of the former containerd.
    const pidFile = join(crashed.directory, "../run/containerd/containerd.pid");
    await writeFile(pidFile, String(process.pid));
    await crashed.startEngine();
    await crashed.run(["busybox", "ping", "-c", "1", "-W", "5", other.address]);
    expect(await crashed.docker(isRunning)).toBe("false\n");
    await other.docker(["rm", "-f", "victim"]);
  });

  test("close removes containers, and no file of a folder that a volume shows", async () => {
    const folder = await mkdtemp(join(tmpdir(), "kept-"));
    try {
      await writeFile(join(folder, "file"), "kept");
      const host = hosts.get("h2");
      const options = ["type=none", "o=bind", `device=${folder}`].flatMap((o) => ["-o", o]);
      await host.docker(["volume", "create", ...options, "shown"]);
      const command = ["sh", "-c", "trap '' TERM; sleep 1000 & wait"];
      const run = ["run", "-d", "--name", "stubborn", "-v", "shown:/shown", "waggle-test:1"];
      await host.docker([...run, ...command]);
      expect(await host.docker(["exec", "stubborn", "cat", "/shown/file"])).toBe("kept");
      const traces = tracesOf(hosts);
      await hosts.close();
      expect(await findTraces(traces)).toEqual([]);
      expect(await readFile(join(folder, "file"), "utf8")).toBe("kept");
    } finally {
      await rm(folder, { recursive: true });
    }
  });
});

test("an Engine that does not start says why, and nothing is left", async () => {
  const folder = await mkdtemp(join(tmpdir(), "w"));
  vi.stubEnv("TMPDIR", folder);
  try {
    await expect(
      createHosts({ count: 2, engines: true, engineFlags: ["--log-level=deafening"] }),
    ).rejects.toThrow(/the Engine of h\d ended at its start.*logging level: deafening/s);
    expect(await readdir(folder)).toEqual([]);
    vi.stubEnv("TMPDIR", join(folder, "long".repeat(10)));
    await mkdir(tmpdir());
    await expect(createHosts({ count: 1, engines: true })).rejects.toThrow("set TMPDIR");
  } finally {
    vi.unstubAllEnvs();
    await rm(folder, { recursive: true });
  }
});
