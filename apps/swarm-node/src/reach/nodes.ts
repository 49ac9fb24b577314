// Probes the ports of nodes from the user's machine.
import { isIPv4 } from "node:net";
import type { NodeJson } from "@waggle/client";
import { type Environment, isPublicAddress } from "@waggle/client/internal";
import { Ssh, sshAddressOf } from "@waggle/client/internal/machines";
import { lookUpHost, probeTcpPort, type ProbeFailure } from "./probes.ts";

/** A node, with the address at which the user's machine reaches it. */
export interface ProbeTarget {
  readonly node: NodeJson;
  readonly name: string;
  readonly address: string;
}

/** A connectivity problem that other clients probably have too. */
export interface ConnectivityProblem {
  /** For the findings of `doctor`. */
  readonly check: "outside-port" | "outside-name" | "outside-certificate";
  readonly message: string;
  readonly fix: string;
}

/**
 * Finds the address to probe. Nodes that use a private network among themselves serve their clients
 * at the public address that ssh dials.
 */
export async function resolveProbeTarget(node: NodeJson, env: Environment): Promise<ProbeTarget> {
  const { Addr: own = "localhost" } = node.Status;
  const ssh = isPublicAddress(own) ? undefined : sshAddressOf(node);
  const dialed = ssh && (await new Ssh(ssh, env).hostName().catch(() => undefined));
  const found = dialed === undefined ? [] : await lookUpHost(dialed);
  const outer = [found].flat().find((address) => isIPv4(address) && isPublicAddress(address));
  return { node, name: node.Description.Hostname ?? node.ID, address: outer ?? own };
}

/**
 * Probes a node's TCP port. Resolves to the problem, or to `undefined` if the port accepts
 * connections.
 *
 * @param isOfRoutes - Whether it is a route port, which `machine add` can open in the firewall.
 */
export async function tryPort(
  place: ProbeTarget,
  port: number,
  isOfRoutes = false,
): Promise<ConnectivityProblem | undefined> {
  const failure = await probeTcpPort(place.address, port);
  return failure && closedPort(place, port, failure, isOfRoutes);
}

export function closedPort(
  { node, name, address }: ProbeTarget,
  port: number,
  { code }: ProbeFailure,
  isOfRoutes: boolean,
): ConnectivityProblem {
  const check = "outside-port";
  const subject = `port ${port} of ${name} (${address})`;
  const ssh = isOfRoutes ? sshAddressOf(node) : undefined;
  const allow =
    "allow it in the firewalls of the machine and of its provider" +
    (ssh ? `. For ufw and firewalld: swarm-node machine add ${ssh.url} --open-ports` : "");
  if (code === "ECONNREFUSED") {
    const listen =
      "if the service has finished starting, check that it listens on its target port, and not only on localhost";
    return { check, message: `${subject} refuses connections`, fix: isOfRoutes ? allow : listen };
  }
  const message = `${subject} does not answer this machine (${code})`;
  const fix = isPublicAddress(address)
    ? allow
    : `if this machine is in that private network, ${allow}`;
  return { check, message, fix };
}
