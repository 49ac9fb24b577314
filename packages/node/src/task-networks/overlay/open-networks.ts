import { isIP } from "node:net";
import {
  type HostCapabilities,
  type HostNetwork,
  HostNetworkError,
  type HostNetworkOptions,
  isHostNetworkError,
  type MissingPart,
} from "@waggle/host-network";
import { ExecutorError } from "@waggle/swarm-agent";
import { messageOf } from "../../base/errors.ts";
import type { Logger } from "../../base/logger.ts";
import type { Platform } from "../../base/platform.ts";
import { fallbackDnsOptions } from "./fallback-dns.ts";
import {
  HostNodeNetworks,
  type NetworkDiagnosis,
  type NodeNetworks,
  type NodeNetworksOptions,
} from "./node-networks.ts";
import { hasMarker, setMarker } from "./overlay-marker.ts";
import { storedKeyOptions } from "./stored-key.ts";

interface HostContext {
  readonly platform: Pick<Platform, "hostNetwork">;
  readonly logger: Logger;
}

const ADVERTISES_NAME = "The node advertises a host name: give --advertise-addr an IP address.";

/**
 * Opens the node's overlay networks. If this host does not support overlay networks, `drivers` is
 * empty and the log contains the reason.
 */
export async function openNodeNetworks(options: NodeNetworksOptions): Promise<NodeNetworks> {
  const fallbackDns = fallbackDnsOptions(options);
  const keys = await storedKeyOptions(options);
  if (options.usesOverlay === false) {
    const { file } = fallbackDns;
    await options.platform.disk.remove(file).catch((error: unknown) => {
      const message = "cannot delete the DNS records of earlier overlay networks";
      options.logger.warn(message, { file, error: messageOf(error) });
    });
    if ((await hasMarker(options)) && (await removeOverlayNetworks(options))) {
      await setMarker(options, false);
    }
    return withoutOverlay({ reason: "The node runs with --no-overlay.", isExpected: true });
  }
  try {
    if (isIP(options.address) === 0) throw new HostNetworkError("unsupported", ADVERTISES_NAME);
    const host = await createCapableHostNetwork(options, {
      ...keys,
      underlayAddress: options.localAddress ?? options.address,
      standIn: fallbackDns,
      ...(options.dataPathPort !== undefined && { vxlanPort: options.dataPathPort }),
    });
    await setMarker(options, true);
    return new HostNodeNetworks(host, options);
  } catch (error) {
    if (!isHostNetworkError(error)) throw error;
    const reason = error.message;
    options.logger.info("this node does not support overlay networks", { reason });
    if (process.platform !== "linux") {
      return withoutOverlay({ reason: "They need Linux.", isExpected: true });
    }
    const missing = error instanceof UnableHostError ? error.missing : undefined;
    return withoutOverlay({ reason, missing, isExpected: process.getuid?.() !== 0 });
  }
}

/**
 * Removes the devices and rules that an earlier process left on this machine. Those of a running
 * node stay.
 * @returns False if it failed. The log then has the reason.
 */
export async function removeOverlayNetworks(context: HostContext): Promise<boolean> {
  const { logger } = context;
  try {
    // Any address of this host will do, and the advertised one may be gone.
    const host = await createCapableHostNetwork(context, { underlayAddress: "127.0.0.1" });
    await host.close({ keep: false });
    logger.info("removed the overlay networks of an earlier run");
    return true;
  } catch (error) {
    if (isHostNetworkError(error) && error.code === "in-use") return true;
    const message = "could not remove earlier overlay networks; the next start tries again";
    logger.warn(message, { error: messageOf(error) });
    return false;
  }
}

/** This host does not support overlay networks. */
class UnableHostError extends HostNetworkError {
  readonly missing: MissingPart | undefined;

  constructor({ reason = "", missing }: HostCapabilities) {
    super("unsupported", reason);
    this.missing = missing;
  }
}

/** @throws HostNetworkError with the reason if this host does not support overlay networks. */
async function createCapableHostNetwork(
  { platform, logger }: HostContext,
  options: HostNetworkOptions,
): Promise<HostNetwork> {
  const host = await platform.hostNetwork.open({ ...options, partial: true, logger });
  if (host.capabilities.overlay) return host;
  await host.close({ keep: true });
  throw new UnableHostError(host.capabilities);
}

function withoutOverlay(noOverlay: NetworkDiagnosis["noOverlay"]): NodeNetworks {
  return { ...withoutNetworks, diagnose: () => ({ noOverlay, portProblems: [] }) };
}

const withoutNetworks: Omit<NodeNetworks, "diagnose"> = {
  drivers: [],
  update: () => undefined,
  applied: () => Promise.resolve(),
  hostChanged: () => undefined,
  networksAt: () => Promise.resolve([]),
  gatewayOf: () => undefined,
  containerStarted: () => Promise.resolve(),
  useResolvers: () => Promise.resolve(),
  describeHost: () => ({}),
  reportWith: () => undefined,
  join: (task) =>
    task.addresses === undefined
      ? Promise.resolve([])
      : Promise.reject(
          new ExecutorError("platform-unsupported", "this node does not support overlay networks"),
        ),
  started: () => Promise.resolve(),
  leave: () => Promise.resolve(),
  close: () => Promise.resolve(),
};
