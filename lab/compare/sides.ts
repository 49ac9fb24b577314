import {
  HostSwarm,
  type Orchestrator,
  type SwarmNode,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { loadTestImage } from "@waggle/test-hosts";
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

/**
 * Starts a swarm on two hosts, which are removed with `opened`. Both sides have the same names and
 * addresses.
 */
export async function openSide(
  orchestrator: Orchestrator<SwarmNode>,
  opened: AsyncDisposableStack,
): Promise<Side> {
  const swarm = await HostSwarm.create({ managers: 1, workers: 1, orchestrator, engineFlags });
  await opened.use(swarm).start();
  const [manager, worker] = swarm.machines as [Member, Member];
  // Docker's networks are plain by default. It ignores this field.
  await manager.node.client.swarm.update((spec) => ({ ...spec, EncryptNetworks: false }));
  const version = await manager.host.docker(["version", "--format={{.Server.APIVersion}}"]);
  const side = new Side(manager, worker, Math.min(Number(version.split(".")[1]), API_MINOR_MAX));
  const hosts = swarm.hosts.all;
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
