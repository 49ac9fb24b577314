import type { Node, Service, View } from "@waggle/swarm-state";
import {
  artifactsOf,
  findArtifact,
  holdersOf,
  imageCopyOf,
  storedImageDigest,
} from "@waggle/swarm-state/internal";
import { isMajority, missingCopies } from "../rules/artifact-copies.ts";
import { DEMOTION_WAIT_MS } from "../rules/limits.ts";
import { pluralize, durationText } from "../rules/format.ts";
import { switchesUsers } from "../rules/own-users.ts";
import { info, problem } from "./context.ts";
import type { Finding } from "./explanation.ts";

/** The stored image and the bundles of the service that no manager has any more. */
export function explainLostArtifacts(view: View, { spec }: Service): readonly Finding[] {
  const { container } = spec.task;
  return artifactsOf(container).flatMap((digest) => {
    const artifact = findArtifact(view, digest);
    if (artifact !== undefined && holdersOf(view, artifact).length > 0) return [];
    if (digest === imageCopyOf(container)?.digest) {
      return info("artifact-lost", "No manager has the copy of its image any more.", {
        details: ["Nodes need a valid login to pull the image from its registry."],
        advice: ["Copy it again: run `swarm-node deploy` in the application's folder."],
      });
    }
    const what = digest === storedImageDigest(container.image) ? "image" : "bundle";
    return problem("artifact-lost", `No manager has its ${what} ${digest.slice(0, 19)} any more.`, {
      details: [
        "Its tasks start only on nodes that still have a copy.",
        "This happens after a recovery, or a restore from a backup without layers.",
      ],
      advice: ["Upload it again: run `swarm-node deploy` in the application's folder."],
    });
  });
}

/** Why a demoted node is still a manager. */
export function explainWaitingDemotion(view: View, node: Node): readonly Finding[] {
  const { scarce, last } = missingCopies(view, node);
  if (scarce === 0) return [];
  const text = `It stays a manager until the others have copied its images and bundles: ${scarce} left.`;
  const details = [
    last > 0
      ? `It has the last copy of ${last} of them, so this wait has no deadline.`
      : `Others have a copy of each, so it waits for at most ${durationText(DEMOTION_WAIT_MS)}.`,
  ];
  const others = [...view.listBy("node", "role", "member")]
    .filter(({ id, status }) => id !== node.id && status.state === "ready")
    .map(({ id }) => id);
  const advice = [
    "If this lasts, run `swarm-node explain node NODE` for the other managers: a disk may be full.",
    isMajority(view, others)
      ? "To demote it without these copies, stop it, and wait until it is marked as down."
      : "Keep it running: without it, the swarm loses its quorum.",
  ];
  return [problem("demotion-waits", text, { details, advice })];
}

/**
 * Reports a process that can read its node's keys. A process with a bundle runs as an unprivileged
 * user, except where its spec or its node rules that out.
 */
export function explainNodeKeyAccess(
  view: View,
  { spec }: Service,
  nodeIds: ReadonlySet<string>,
): readonly Finding[] {
  const { bundle, user } = spec.task.container;
  if (bundle === undefined) return [];
  const isRoot = /^(?:root|0)(?::|$)/.test(user);
  const exposed = [...nodeIds].filter((id) => {
    const engine = view.get("node", id)?.description?.engine;
    return engine !== undefined && (isRoot || !switchesUsers(engine));
  });
  if (exposed.length === 0) return [];
  const text = `On ${pluralize(exposed.length, "node")} it runs as the node's own user, so it can read the node's keys.`;
  const advice = isRoot ? "Remove the user from its spec." : "Run the nodes as root on Linux.";
  return [info("reads-node-keys", text, { advice: [advice] })];
}
