import { isIPv6 } from "node:net";
import { join } from "node:path";
import type { Relay } from "@waggle/relay";
import { parseAddress } from "@waggle/transport";
import { messageOf } from "../../base/errors.ts";
import type { Identity } from "../../base/identity/identity.ts";
import type { Logger } from "../../base/logger.ts";
import type { Disk, Platform } from "../../base/platform.ts";
import { RELAY_PORT } from "../limits.ts";
import type { IdentityStore } from "../../base/identity/identity-store.ts";
import type { NodeContext } from "../../base/context.ts";
import { openLocalPorts } from "./local-ports.ts";
import { NodeRelay, type NodeRelayOptions } from "./node-relay.ts";

const PORTS_FILE = "local-ports.json";

/** The relay of a member. */
export interface RunningRelay {
  readonly relay: Relay;
  /** Decides what the relay does. */
  readonly routing: NodeRelay;
  /** The address on which published ports listen. */
  readonly host: string;
  /** `keep: true` leaves the relay working for the next process. */
  close(options: { readonly keep: boolean }): Promise<void>;
}

export async function startNodeRelay(
  context: NodeContext,
  identity: IdentityStore,
  { hasOverlay, members }: Pick<NodeRelayOptions, "hasOverlay" | "members">,
): Promise<RunningRelay> {
  const { dataDirectory, program, platform, logger, conditions, routePorts } = context;
  const { nodeId, listenAddress } = identity.current;
  const file = join(dataDirectory, PORTS_FILE);
  const ports = await openLocalPorts(platform, file, logger);
  const relay = await platform.hostNetwork.openRelay({
    directory: join(dataDirectory, "relay"),
    peerAddress: { host: parseAddress(listenAddress).host, port: RELAY_PORT },
    endsWithController: context.stopsTasks ?? false,
    // The relay serves the public ports, so it must also get the security updates of Node.js.
    version: `${program.version} ${process.version}`,
    partial: true,
    command: program.relay,
    pauseConnections: hasOverlay ? platform.hostNetwork.pauseConnections : undefined,
    logger,
  });
  supplyCredentials(relay, identity, logger);
  const host = publishedHost(platform, parseAddress(listenAddress).host);
  const routing = new NodeRelay({
    nodeId,
    hasOverlay,
    members,
    host,
    routePorts: { http: routePorts?.http ?? 80, https: routePorts?.https ?? 443 },
    relay,
    ports,
    sharesPorts: context.labels?.["waggle.shares-ports"] === "true",
    probeTask: platform.hostNetwork.probeTask,
    askTask: platform.hostNetwork.askTask,
    tcpSockets: platform.hostNetwork.tcpSockets,
    conditions,
    clock: platform.clock,
    logger,
  });
  return {
    relay,
    routing,
    host,
    close: async (options) => {
      await relay.close(options);
      conditions.set("relay", []);
      ports.close();
      if (!options.keep) await platform.disk.remove(file);
    },
  };
}

/** Keeps the relay supplied with the node's certificate. */
function supplyCredentials(relay: Relay, identity: IdentityStore, logger: Logger): void {
  const pass = ({ credentials, trust }: Identity): void => {
    if (credentials === undefined || trust === undefined) return;
    relay
      .setCredentials({ certificate: credentials.chain, key: credentials.key, roots: [trust.root] })
      .catch((error: unknown) => {
        logger.debug("the relay does not have the certificate yet", { error: messageOf(error) });
      });
  };
  pass(identity.current);
  identity.subscribe((now, before) => {
    if (now.credentials !== before.credentials || now.trust?.root !== before.trust?.root) pass(now);
  });
}

/** Stops a relay that an earlier process started, by deleting its folder. */
export async function stopLeftoverRelay(disk: Disk, dataDirectory: string): Promise<void> {
  for (const name of ["relay", PORTS_FILE]) await disk.remove(join(dataDirectory, name));
}

/**
 * The address that published ports bind to. They are open on all addresses, as in Docker. A node
 * that listens on loopback keeps them there: it may share its machine with other nodes, and is not
 * meant to be reached from outside.
 */
function publishedHost({ network }: Platform, listenHost: string): string {
  if (listenHost.startsWith("127.") || listenHost === "::1") return listenHost;
  return network.addresses().some(({ address }) => isIPv6(address)) ? "::" : "0.0.0.0";
}
