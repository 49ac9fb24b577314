import {
  isUnsupportedRelease,
  OLDEST_LIBRARY,
  OLDEST_RELEASE,
  UPGRADE_STEP,
} from "@waggle/client/internal";
import type { NodeDescription } from "@waggle/swarm-state";

/**
 * Tells other nodes that this one is later than 0.30.0, which sends no such number. The version of
 * the program cannot tell that, because a program that embeds a node reports its own.
 * From 2 on, nodes exchange the copies of volumes directly.
 */
export const PEER_VERSION = 2;

/** A flag that all nodes announce, and the release that added it. */
const FLAG = { name: "ingress-growth", release: "0.21.0" };

/** Whether the description is certainly that of a node from before the oldest supported release. */
export function isUnsupportedNode({ peerVersion, version = "", engine }: NodeDescription): boolean {
  if (peerVersion !== undefined) return false;
  if (engine.features?.includes(FLAG.name) !== true) return true;
  // A node with the flag and an even lower version is embedded, and reports that of its program.
  const mayBeRelease = version.localeCompare(FLAG.release, "en", { numeric: true }) >= 0;
  return mayBeRelease && version !== OLDEST_LIBRARY && isUnsupportedRelease(version);
}

/** Tells users that `subject`, such as "This machine", runs an unsupported release. */
export function describeUnsupported(subject: string): string {
  return `${subject} runs a release of Waggle before ${OLDEST_RELEASE}. ${UPGRADE_STEP}`;
}
