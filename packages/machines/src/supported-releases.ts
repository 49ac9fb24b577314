// Refuses a change that would put this release beside one that it cannot work with.
import type { Client, NodeJson } from "@waggle/client";
import { isUnsupportedRelease, OLDEST_RELEASE, UPGRADE_STEP } from "@waggle/client/internal";
import { sshAddressOf } from "@waggle/client/internal/machines";
import { MachineError } from "./errors.ts";
import type { UpgradeHold } from "./setup-messages.ts";
import { nameOf } from "./swarm/inventory.ts";

/** The state version that `OLDEST_RELEASE` raises a swarm to, unless an update is held. */
const OLDEST_STATE_VERSION = 20;

/**
 * Checks the release that each node has last reported. The managers may have any release.
 *
 * @param onlyInstalled - Skips the nodes that `machine add` did not install. A program that embeds
 * a node reports its own version, which may be lower than its release of Waggle.
 * @throws MachineError `release-too-old`
 */
export function requireSupportedNodes(nodes: readonly NodeJson[], onlyInstalled = false): void {
  const old = nodes.flatMap((node) => {
    const description = node.Description as Partial<NodeJson["Description"]> | undefined;
    // A node that has never connected has no platform. Before 0.9.0, nodes report no release.
    const release = description?.WaggleVersion;
    const isOld = release ? isUnsupportedRelease(release) : description?.Platform !== undefined;
    const mayBeEmbedded = isOld && sshAddressOf(node) === undefined;
    if (!isOld || (onlyInstalled && mayBeEmbedded)) return [];
    return [
      `\n  ${nameOf(node)} has ${release ?? "an unknown release"}.`,
      node.Status.State === "down" &&
        ` If it is lost: \`swarm-node machine rm ${node.ID} --force\`.`,
      mayBeEmbedded && " If that is the version of a program that embeds a node, add --force.",
    ].filter((part) => part !== false);
  });
  if (old.length === 0) return;
  throw new MachineError(
    "release-too-old",
    `the swarm has nodes that are older than ${OLDEST_RELEASE}. Nothing was changed. ${UPGRADE_STEP}${old.join("")}`,
  );
}

/**
 * Checks that no held update leads back to an unsupported release.
 * @throws MachineError `release-too-old`
 */
export function requireSupportedHolds(holds: readonly UpgradeHold[]): void {
  if (holds.some(({ release }) => isUnsupportedRelease(release))) throw oldHoldError();
}

/**
 * Fetches the swarm's state version.
 * @throws MachineError `release-too-old` if it is too low, even if other machines hold it.
 */
export async function fetchStateVersion(client: Pick<Client, "swarm">): Promise<number> {
  const { StateVersion: version = 0 } = await client.swarm.inspect();
  if (version < OLDEST_STATE_VERSION) throw oldHoldError();
  return version;
}

function oldHoldError(): MachineError {
  return new MachineError(
    "release-too-old",
    `an update from a release before ${OLDEST_RELEASE} is still held. Nothing was changed. Use swarm-node ${OLDEST_RELEASE} to end it, with \`machine update --finalize\` or \`--rollback\`.`,
  );
}
