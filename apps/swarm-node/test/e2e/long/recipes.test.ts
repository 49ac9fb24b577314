import { existsSync } from "node:fs";
import { cp, readFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { createLaptop, type Laptop } from "@waggle/local-swarm/testing";
import { type Host, loadTestImage } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, test } from "vitest";
import { openRepository } from "./github-repository.ts";
import { loadNodeExporterImage, loadPostgresImages } from "./recipe-images.ts";

const ROOT = resolve(import.meta.dirname, "../../../../..");
const programs = ["postgres", "postgres-18", "prometheus-node-exporter", "curl", "openssl", "bash"];

describe("docs/recipes", { tags: ["engines", "sshd", "nft", "conntrack", ...programs] }, () => {
  let laptop: Laptop;
  let h1: Host;

  /** Copies the example. `follow` runs the commands under a heading of the page. */
  async function open(page: string, example: string) {
    const cwd = join(laptop.host.directory, example);
    await cp(join(ROOT, "examples", example), cwd, { recursive: true });
    const sections = (await readFile(join(ROOT, "docs/recipes", page), "utf8")).split(/^## /m);
    const shell = (script: string) =>
      laptop.shell(script, { cwd, env: { MANAGER: h1.address }, timeoutMs: 200_000 });
    const commandsOf = (heading: string): string => {
      const text = sections.find((each) => each.startsWith(`${heading}\n`))!;
      return /^```sh\n([^`]+)```/m.exec(text)![1]!;
    };
    const follow = (heading: string) => shell(commandsOf(heading));
    /** Asks the database as the application does. */
    const query = (sql: string, password = "$(cat /run/secrets/password)") =>
      shell(`swarm-node exec app sh -c 'PGPASSWORD=${password} psql -Atc "${sql}"'`).catch(String);
    return { cwd, commandsOf, shell, follow, query };
  }

  beforeAll(async () => {
    laptop = await createLaptop({ servers: 2, engines: true });
    h1 = laptop.servers[0]!;
    await Promise.all([
      laptop.run(["machine", "add", "root@h1"]),
      loadPostgresImages(h1),
      loadTestImage(laptop.servers, { reference: "busybox:latest" }),
      loadNodeExporterImage(laptop.servers),
    ]);
  });

  afterAll(() => laptop.close());

  test.concurrent("PostgreSQL gets a new password, and the old one again", async ({ expect }) => {
    const { shell, follow, query } = await open("POSTGRES-PASSWORD.md", "postgres-password");
    await follow("Start the example");
    const old = (await shell("cut -d= -f2 .env")).trim();
    await follow("Change the password");
    await expect.poll(() => query("SELECT min(id) FROM orders")).toBe("1\n");
    expect(await query("SELECT 1", old)).toContain("password authentication failed");
    await follow("Go back");
    expect([await query("SELECT 1"), await query("SELECT 1", old)]).toEqual(["1\n", "1\n"]);
  });

  test.concurrent("a project with Traefik runs with the generated routes", async ({ expect }) => {
    const { shell, follow } = await open("TRAEFIK.md", "from-traefik");
    await follow("Generate the routes");
    expect(await follow("Deploy")).toMatch(/^front end\norders\n$/m);
    expect(await shell("swarm-node service ls")).not.toContain("traefik");
  });

  test.concurrent(
    "a GitHub workflow deploys main, and creates and removes a preview",
    { timeout: 400_000 },
    async ({ expect }) => {
      const { commit, shell, receive } = await openRepository(laptop);
      const names = { "shop.example.com": h1.address, "pr-12.preview.example.com": h1.address };
      const get = (options: string) => shell(`curl -fsS -m 10 ${options}`, { names }).catch(String);
      const production = () => get("-k https://shop.example.com");
      const preview = () => get("--cacert chain.pem https://pr-12.preview.example.com");

      await receive("push");
      await receive("pull_request", "opened");
      await expect.poll(preview).toBe("one\n");
      await commit("two");
      await receive("pull_request", "synchronize");
      await expect.poll(preview).toBe("one\ntwo\n");
      expect(
        await shell(
          "WAGGLE_CREDENTIALS=$(cat ~/github-previews.credentials) swarm-node stack rm shop",
        ).catch(String),
      ).toContain("may not change stack shop");
      expect(await receive("pull_request", "opened", "stranger/shop")).toBe("");

      expect(await receive("pull_request_target", "closed")).toContain(
        "Deleted volume shop-pr-12_data",
      );
      expect(await shell("swarm-node stack ls; swarm-node secret ls")).not.toContain("shop-pr-12");
      expect(await h1.docker(["volume", "ls", "-q"])).not.toContain("shop-pr-12");
      expect(await receive("pull_request_target", "closed")).toContain(
        "There is no stack shop-pr-12",
      );
      await expect.poll(production).toBe("one\n");
    },
  );

  // Not concurrent: its five deployments and two databases are the most work in this file.
  test("PostgreSQL goes from 15 to 18 with all rows", async ({ expect }) => {
    const { shell, follow, query } = await open("POSTGRES-UPGRADE.md", "postgres-upgrade");
    const rowsOf = (service: string) =>
      shell(`swarm-node exec ${service} psql -U shop -Atc "TABLE orders"`);
    await follow("Add the new version");
    await expect.poll(() => query("SELECT min(id) FROM orders")).toBe("1\n");
    expect(await follow("Copy the data")).toContain("ANALYZE");
    const copied = await rowsOf("db18");
    await follow("Switch");
    expect(await rowsOf("db15")).toBe(copied);
    await expect.poll(() => rowsOf("db18")).toMatch(new RegExp(`^${copied}\\d`));
    await follow("Go back");
    expect(await query("SHOW server_version")).toMatch(/^15\./);
    await follow("Switch");
    await follow("Delete the old version");
    expect(await query("SHOW server_version")).toMatch(/^18\./);
    expect(await h1.docker(["volume", "ls", "-q"])).not.toContain("data15");
  });

  test("psql on the laptop reaches its stack's database, over SSH and as a user", async ({
    expect,
  }) => {
    const { cwd, commandsOf, shell, follow } = await open("DATABASE-TOOL.md", "postgres-password");
    // The test of the password has usually deployed this example.
    if (!existsSync(join(cwd, ".env"))) await follow("Start the example");
    const [, ...args] = commandsOf("Forward the port").trim().split(" ");
    const env = { XDG_CONFIG_HOME: join(laptop.host.directory, "ada") };
    const invitation = await follow("Give a colleague access");
    await laptop.run(["context", "add", "ada", "-"], { env, input: invitation });
    for (const options of [{ cwd }, { cwd, env }]) {
      const forward = laptop.start(args, options);
      await expect.poll(() => forward.output() + forward.errors()).toContain("Forwarding");
      expect(await follow("Connect")).toContain("(1 row)");
      expect(await readFile(join(cwd, "shop.sql"), "utf8")).toContain("dump complete");
      // More than the sessions and the logins that sshd allows at the same time.
      const query = "psql -h 127.0.0.1 -p 15432 -U shop -Atc 'SELECT 1 FROM pg_sleep(1)' &";
      expect(await shell(`${query.repeat(25)} wait`)).toBe("1\n".repeat(25));
      forward.process.kill("SIGINT");
      expect((await forward.result).code).toBe(0);
    }
    const events = await laptop.run(["events", "--since=1h", "--until=0s", "--filter=type=user"]);
    expect(events.match(/port-forward .*port=5432.*user=ada/g)).toHaveLength(1);

    const create = (options: string, address: string) =>
      shell(`swarm-node service create ${options} postgres:15 httpd -f -p ${address}`);
    await create("--name blog_web --label com.docker.stack.namespace=blog", "127.0.0.1:80");
    await create(
      `--name orders_host --label com.docker.stack.namespace=orders --network host`,
      "81",
    );
    const refusal = (...words: string[]) =>
      laptop.run(["port-forward", ...words], { env }).catch(String);
    expect(await refusal("blog_web", ":80")).toContain("no running task has the name blog_web");
    expect(await refusal("orders_host", ":81")).toContain("because it has the network host");
    await expect(laptop.run(["port-forward", "orders_host", ":22"])).rejects.toThrow(
      "does not listen on TCP port 22. It listens on 81.",
    );
    for (const [name, port] of [["blog_web", 80] as const, ["orders_host", 81] as const]) {
      const forward = laptop.start(["port-forward", name, `8080:${port}`]);
      await expect.poll(() => forward.output() + forward.errors()).toContain("Forwarding");
      expect(await shell("curl -sS http://127.0.0.1:8080/nothing")).toContain("404 Not Found");
      forward.process.kill("SIGINT");
      await forward.result;
    }
  });

  test("node-exporter sees the processes, the network and the later disks of each host", async ({
    expect,
  }) => {
    const { follow } = await open("HOST-METRICS.md", "node-exporter");
    // As systemd does. Each server has its own mount namespace.
    for (const host of laptop.servers) await host.run(["mount", "--make-shared", "/"]);
    await laptop.run(["machine", "add", "root@h2"]);
    expect(await follow("Deploy it")).toContain('nodename="h1"');
    for (const host of laptop.servers) {
      const metrics = () =>
        laptop.host.run(["curl", "-fsS", `http://${host.address}:9100/metrics`]);
      await expect.poll(metrics).toContain(`nodename="${host.name}"`);
      const id = (await host.docker(["ps", "-qf", "name=node_exporter"])).trim();
      const namespace = ["readlink", "/proc/self/ns/pid"];
      expect(await host.docker(["exec", id, ...namespace])).toBe(await host.run(namespace));
      await host.run(["mount", "-t", "tmpfs", "later", "/mnt"]);
      expect(await host.docker(["exec", id, "cat", "/proc/mounts"])).toContain("later /host/mnt");
    }
  });
});
