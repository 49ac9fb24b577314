import { chmod, chown, mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { HostSwarm, startCommand, swarmNodeProgram } from "@waggle/local-swarm/testing";
import { loadTestImage } from "@waggle/test-hosts";
import { expect, onTestFinished, test } from "vitest";

const COMPOSE = `
name: shop
x-service: &service
  image: waggle-test:1
  command: sleep 1000
  stop_signal: SIGKILL
  deploy: { update_config: { monitor: 1s } }
services:
  db: { <<: *service, volumes: ["./data:/data"] }
  site: { <<: *service, volumes: ["./data/new/uploads:/uploads", "./data/rows:/rows:ro"] }
  notes: { <<: *service, volumes: ["./notes.db:/notes.db", "\${NEW}:/new", "./app:/app", /app/var/cache] }
  tools: { <<: *service, profiles: [tools], volumes: ["./data:/data", "./tools/data:/own"] }
`;

test(
  "a folder fills its volume once, and the mounts of its parts share the files",
  { tags: ["engines"] },
  async () => {
    const swarm = await HostSwarm.create({ managers: 1, workers: 0 });
    onTestFinished(() => swarm.close());
    await Promise.all([swarm.start(), loadTestImage(swarm.hosts.all)]);
    const { host, node } = swarm.machines[0]!;
    const cwd = join(host.directory, "shop");
    const data = join(cwd, "data");
    await mkdir(data, { recursive: true });
    await writeFile(join(cwd, "compose.yaml"), COMPOSE);
    await writeFile(join(data, "rows"), "old\n");
    await writeFile(join(cwd, "notes.db"), "first\n");
    await mkdir(join(cwd, "app"));
    await writeFile(join(cwd, "app/main"), "");
    const NEW = join(host.directory, "new/path");
    await Promise.all([chown(data, 999, 998), chmod(data, 0o700)]);
    const run = (args: readonly string[], input = "") => {
      const [command, ...program] = swarmNodeProgram();
      const line = [...program, `--data-dir=${node.dataDirectory}`, ...args];
      const env = { DOCKER_HOST: `unix://${host.engineSocket}`, XDG_CACHE_HOME: cwd, NEW };
      return startCommand(command, line, { cwd, env, input }).result;
    };
    const deploy = async (...options: string[]): Promise<string> => {
      const { code, stdout, stderr } = await run(["deploy", "--yes", ...options]);
      expect(code, stderr).toBe(0);
      return stdout + stderr;
    };
    const inTask = async (service: string, script: string): Promise<string> => {
      const id = await host.docker(["ps", "-q", "-f", `name=shop_${service}`]);
      return host.docker(["exec", id.trim(), "sh", "-c", script]);
    };

    expect(await deploy()).toContain("filled from ./data, 1 kB");
    await inTask("site", "echo photo >/uploads/a");
    expect(
      await inTask(
        "db",
        "stat -c '%a %u:%g' /data; cat /data/new/uploads/a; echo new >>/data/rows",
      ),
    ).toBe("700 999:998\nphoto\n");

    // A mounted file, a path that the host lacked, and a mount point that the bundle lacked.
    await inTask("notes", "echo second >>/notes.db && cp /notes.db /new && touch /app/var/cache/a");
    expect(await host.run(["cat", join(NEW, "notes.db")])).toBe("first\nsecond\n");

    await writeFile(join(data, "rows"), "local\n");
    const stopped = await run(["deploy", "--yes"]);
    expect(stopped.code).toBe(1);
    expect(stopped.stdout + stopped.stderr).toContain("files-left-behind: ./data has changed");
    expect(await deploy("--accept=files-left-behind")).toContain("nothing restarts");
    expect(await deploy()).toContain("No changes");
    expect(await inTask("site", "cat /rows")).toBe("old\nnew\n");

    // The service of a profile shares the volume, and its first command fills a volume of its own.
    await mkdir(join(cwd, "tools/data"), { recursive: true });
    await writeFile(join(cwd, "tools/data/seed"), "seed\n");
    const once = await run(
      ["once", "tools", "sh", "-c", "cat /data/rows /own/seed -; exit 7"],
      "input",
    );
    expect(once, once.stderr).toMatchObject({ code: 7, stdout: "old\nnew\nseed\ninput" });

    await node.client.stacks.remove("shop");
    await expect.poll(() => host.run(["cat", "/proc/mounts"])).not.toContain("waggle-subpaths");
  },
);
