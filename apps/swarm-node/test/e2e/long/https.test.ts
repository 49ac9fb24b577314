import { spawn } from "node:child_process";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { NodeJson } from "@waggle/client";
import { createLaptop, type Laptop } from "@waggle/local-swarm/testing";
import { type Host, loadTestImage, type Pebble, startPebble } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, test } from "vitest";

const HOST = "shop.example.com";
const LOAD = join(import.meta.dirname, "https-load.mjs");
const tags = ["engines", "pebble", "sshd", "sudo", "nft", "conntrack", "curl", "nginx"];
const timeoutMs = 200_000;
const WAIT = { timeout: 150_000, interval: 500 };
/** For polls that run a command over ssh, which keeps one core busy for half a second. */
const RARELY = { ...WAIT, interval: 2_000 };
const NGINX = {
  reference: "nginx:1-alpine",
  programs: ["nginx"],
  folders: ["/run", "/var/lib/nginx", "/var/log/nginx"],
  config: { Cmd: ["nginx", "-g", "daemon off;"], StopSignal: "SIGQUIT" },
};

const compose = (recorder: string): string => `
services:
  web:
    build: .
    x-routes:
      - { host: ${HOST}, port: 3000 }
    deploy:
      replicas: 2
      # So one node has to send all requests to others.
      placement: { constraints: [node.hostname != h3] }
  report:
    build: .
    command: sh -c 'wget -qO /dev/null http://${recorder}:9000/report?$$WAGGLE_SCHEDULED_TIME'
    restart: on-failure
    x-schedule: "* * * * *"
`;

interface Seen {
  clients: {
    address: string;
    method: string;
    last?: string;
    failures: string[];
  }[];
  reports: string[];
}

describe("an application with HTTPS and a schedule, on three hosts", { tags }, () => {
  let laptop: Laptop;
  let pebble: Pebble;
  let cwd: string;
  let alive: readonly Host[];

  const run = (line: string, env = {}) => laptop.run(line.split(" "), { cwd, env, timeoutMs });
  const writePage = (page: string) =>
    writeFile(
      join(cwd, "nginx.conf"),
      `user root; events {} http { access_log off; server { listen 3000; return 200 ${page}; } }`,
    );
  const seen = async () =>
    JSON.parse(await laptop.host.run(["curl", "-sSf", `${laptop.host.address}:9000`])) as Seen;
  const clients = async () =>
    (await seen()).clients.filter((client) =>
      alive.some(({ address }) => address === client.address),
    );
  const failures = async () => (await clients()).flatMap((client) => client.failures);
  const expectPage = (page: string) =>
    expect
      .poll(async () => [...new Set((await clients()).map(({ last }) => last))], WAIT)
      .toEqual([page]);
  const setPace = (pace: "slow" | "fast") =>
    laptop.host.run(["curl", "-sSf", `${laptop.host.address}:9000/${pace}`]);
  const countReports = async () => (await seen()).reports.length;
  /**
   * This may take a minute in which nothing else changes, so the clients send fewer requests
   * meanwhile.
   */
  const untilReports = async (count: number): Promise<void> => {
    await setPace("slow");
    await expect.poll(countReports, WAIT).toBeGreaterThanOrEqual(count);
    await setPace("fast");
  };
  /** The serial numbers of the certificates that `curl` verifies at the nodes. */
  const serials = async (): Promise<string[]> => {
    const curl = [
      "curl",
      "-sSf",
      "--cacert",
      pebble.issuingRootFile,
      "-w",
      "%{certs}",
      `https://${HOST}`,
    ];
    const outputs = alive.map(({ address }) =>
      laptop.host.run([...curl, "--resolve", `${HOST}:443:${address}`]),
    );
    return [
      ...new Set((await Promise.all(outputs)).map((text) => /Serial Number:(\w+)/.exec(text)![1]!)),
    ];
  };
  const renew = async (): Promise<void> => {
    const before = await serials();
    await run(`certificate renew ${HOST}`);
    await expect.poll(serials, WAIT).not.toContain(before[0]);
    expect(await serials()).toHaveLength(1);
  };

  beforeAll(async () => {
    laptop = await createLaptop({ servers: 3, engines: true });
    alive = laptop.servers;
    cwd = join(laptop.host.directory, "shop");
    await mkdir(cwd);
    await writeFile(join(cwd, "compose.yaml"), compose(laptop.host.address));
    await writeFile(join(cwd, "Dockerfile"), "FROM nginx:1-alpine\nCOPY nginx.conf /etc/nginx/\n");
    await writePage("first");
    [pebble] = await Promise.all([
      startPebble({ host: laptop.host }),
      loadTestImage(laptop.host, NGINX),
    ]);
    await pebble.setAddresses(
      HOST,
      alive.map(({ address }) => address),
    );
    const input = `nameserver ${laptop.host.address}\n`;
    for (const server of alive) {
      await server.run(["sh", "-c", "rm -f /etc/resolv.conf && cat > /etc/resolv.conf"], { input });
    }
  });

  afterAll(async () => {
    await pebble.stop();
    await laptop.close();
  });

  test("deploy prints the address, and each node has the same certificate", async () => {
    for (const { name } of alive) await run(`machine add deploy@${name}`);
    await run(
      `certificate authority set ${pebble.directoryUrl} --ca-file ${pebble.serverRootFile} --accept-terms`,
    );
    const load = [
      process.execPath,
      LOAD,
      pebble.issuingRootFile,
      HOST,
      ...alive.map(({ address }) => address),
    ];
    const output = await laptop.shell("swarm-node deploy --yes 2>&1", {
      cwd,
      timeoutMs,
      env: { NODE_EXTRA_CA_CERTS: pebble.issuingRootFile },
      names: { [HOST]: alive[0]!.address },
    });
    expect(output).toContain(`shop_web answers at https://${HOST}\n`);
    expect(output).not.toContain("Warning");
    expect(await serials()).toHaveLength(1);
    const [program, ...args] = laptop.host.command(load);
    spawn(program, args, { stdio: "inherit" });
    await expectPage("first");
  });

  test("an update and a renewal lose no request", async () => {
    await writePage("second");
    await run("deploy --yes");
    await expectPage("second");
    await renew();
    expect(await failures()).toEqual([]);
  });

  test("when the leader's host fails, the others lose only requests that were sent to it", async () => {
    await untilReports(1);
    // A task that ends with its host before it has reported would be replaced, and run twice.
    await expect.poll(() => run("job ls"), WAIT).toMatch(/succeeded/);
    const nodes = JSON.parse(await run("node ls --json")) as NodeJson[];
    const name = nodes.find((node) => node.ManagerStatus?.Leader)!.Description.Hostname!;
    alive = alive.filter((host) => host.name !== name);
    const crash = `${name} crashed at ${new Date().toISOString()}`;
    await laptop.hosts.get(name).crash();
    await pebble.setAddresses(
      HOST,
      alive.map(({ address }) => address),
    );
    await expect.poll(() => run("service ls"), RARELY).toMatch(/shop_web .* 2\/2/);
    await untilReports((await countReports()) + 1);
    await renew();
    // A GET is repeated at another task. A POST is not, because the lost task may have handled it.
    const all = await clients();
    for (const { method, failures: lost } of all) {
      expect(lost, `${crash}, and the clients saw ${JSON.stringify(all)}`).toEqual(
        method === "GET" || lost.length === 0 ? [] : [expect.stringMatching(/^502/)],
      );
    }
  });

  test("a user with the role deploy updates the stack without SSH, and is refused another", async () => {
    const lost = await failures();
    const invitation = await run("user add ci --role deploy --stack shop");
    const home = join(laptop.host.directory, "ci");
    const env = { HOME: home, XDG_CONFIG_HOME: home, SSH_AUTH_SOCK: "" };
    await run(`context add production ${invitation.trim()}`, env);
    await writePage("third");
    await run("deploy --yes", env);
    await expectPage("third");
    expect(await failures()).toEqual(lost);
    expect(await run("stack history")).toMatch(/^3 .* ci /m);
    await expect(run("deploy --yes --name blog", env)).rejects.toThrow(/ci .*shop/);
    expect(await run("stack ls")).not.toContain("blog");
  });

  test("the job has run once for each minute", async () => {
    const times = (await seen()).reports.map((time) => Date.parse(time));
    expect(times.length).toBeGreaterThan(1);
    expect(times).toEqual(times.map((_, index) => times[0]! + index * 60_000));
  });
});
