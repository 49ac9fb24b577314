import { HostSwarm, waitUntil } from "@waggle/local-swarm/testing";
import { createHosts, type Host, loadTestImage } from "@waggle/test-hosts";
import { type Member, Side } from "./side.ts";

const engineFlags = ["--label=disk=ssd", "--node-generic-resource=seat=4"];
/** Waggle serves no newer API. */
const API_MINOR_MAX = 50;

/** An image that has a value for everything that a spec can replace. */
const CONFIGURED = {
  Entrypoint: ["env", "FROM=entrypoint"],
  Cmd: ["sleep", "9999"],
  Env: ["PATH=/bin", "KEPT=image", "REPLACED=image", "REMOVED=image"],
  ExposedPorts: { "81/tcp": {} },
  Healthcheck: { Test: ["CMD", "true"], Interval: 1e9 },
  Labels: { kept: "image", replaced: "image" },
  StopSignal: "SIGQUIT",
  User: "nobody",
  WorkingDir: "/www",
};

/** Gets what must be closed at the end, also if the start fails. */
export type Opened = { close(): Promise<void> }[];

/** Starts Waggle on two hosts. */
export async function openWaggle(opened: Opened): Promise<Side> {
  const swarm = await HostSwarm.create({ managers: 1, workers: 1, engineFlags });
  opened.push(swarm);
  await swarm.start();
  return prepare(
    swarm.machines.map(({ host, node }) => ({
      host,
      socketPath: node.socketPath,
      restart: () => node.stop().then(() => node.start()),
    })),
  );
}

/** Starts Docker Swarm on two hosts with the same names and addresses. */
export async function openDocker(opened: Opened): Promise<Side> {
  const hosts = await createHosts({ count: 2, engines: true, engineFlags });
  opened.push(hosts);
  const [manager, worker] = hosts.all as [Host, Host];
  const address = `${manager.address}:2377`;
  await manager.docker(["swarm", "init", "--listen-addr", address, "--advertise-addr", address]);
  const token = await manager.docker(["swarm", "join-token", "--quiet", "worker"]);
  await worker.docker(["swarm", "join", "--token", token.trim(), address]);
  return prepare(
    hosts.all.map((host) => ({
      host,
      socketPath: host.engineSocket,
      restart: () => host.stopEngine().then(() => host.startEngine()),
    })),
  );
}

async function prepare(members: readonly Member[]): Promise<Side> {
  const [manager, worker] = members as [Member, Member];
  const version = await manager.host.docker(["version", "--format={{.Server.APIVersion}}"]);
  const side = new Side(manager, worker, Math.min(Number(version.split(".")[1]), API_MINOR_MAX));
  const hosts = members.map(({ host }) => host);
  for (const [name, config] of Object.entries({ plain: {}, configured: CONFIGURED })) {
    const reference = `${name}:1`;
    await loadTestImage(hosts, { reference, config });
    // Neither swarm asks a registry for an image that is named by its id.
    const { Id } = await side.must<{ Id: string }>(`GET /images/${reference}/json`);
    side.label(Id, `image:${name}`);
  }
  for (const host of hosts) {
    side.label(host.directory.replace(/\/files$/, ""), `folder:${host.name}`);
  }
  side.label(manager.host.address, "h1");
  side.label(worker.host.address, "h2");
  // The DNS server outside the swarm. It knows one name.
  await manager.host.run([
    ...["dnsmasq", "--conf-file=/dev/null", "--pid-file=", "--no-resolv", "--no-hosts"],
    ...["--bind-interfaces", `--listen-address=${manager.host.address}`, "--local=/#/"],
    "--host-record=outside.example,192.0.2.1",
  ]);
  await labelNodes(side);
  return side;
}

interface Node {
  readonly ID: string;
  readonly Status: { readonly State: string };
  readonly Description: { readonly Hostname: string };
}

/** Waits until both nodes are ready. */
export async function labelNodes(side: Side): Promise<void> {
  const nodes = await waitUntil("two ready nodes", async () => {
    const all = await side.must<Node[]>("GET /nodes");
    return all.filter(({ Status }) => Status.State === "ready").length === 2 ? all : undefined;
  });
  for (const { ID, Description } of nodes) side.label(ID, `node:${Description.Hostname}`);
}
