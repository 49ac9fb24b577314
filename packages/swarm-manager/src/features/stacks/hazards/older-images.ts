import type { Deployment, ServiceSpec, Stack, View } from "@waggle/swarm-state";
import { IMAGE_LABEL, storedImageDigest } from "@waggle/swarm-state/internal";
import { volumesOf } from "../../../planner/volumes/consumers.ts";
import { contentOf, deploymentsOf, findStack } from "../../../rules/stack-members.ts";
import type { Hazard } from "../api.ts";
import { changesImageOnData, hasSameImage } from "../data/shared-data.ts";
import { imageName } from "../moved-tags.ts";
import type { TriedDeployment } from "./tried.ts";

/** Finds the services with data that would go back to an image from before their current one. */
export function olderImageHazards(tried: TriedDeployment): Hazard[] {
  const { request, proposal, views, data } = tried;
  const view = views.before;
  const stack = findStack(view, request.name);
  if (stack === undefined) return [];
  return proposal.content.services.flatMap(({ spec }) => {
    const current = view.byName("service", spec.name);
    if (current === undefined || !changesImageOnData(view, current.spec, spec)) return [];
    const earlier = deploymentsWith(view, stack, spec);
    const since = introducedIn(deploymentsWith(view, stack, current.spec), spec.name);
    const target = proposal.restores ?? earlier.at(-1);
    if (target === undefined || since < introducedIn(earlier, spec.name)) return [];
    if (neverRan(stack, spec, since)) return [];
    // A build that gives an earlier image again comes from a change that the user has reverted.
    if (request.spec !== undefined && isRebuilt(current.spec, spec)) return [];
    if (data !== undefined) {
      const volumes = volumesOf(view, { id: current.id, spec });
      if (!volumes.some((name) => data.unchanged.includes(name))) return [];
    }
    const advice =
      data !== undefined
        ? "They have no recovery point from that time."
        : `\`swarm-node stack rollback ${stack.name} ${target.number} --with-data\` also restores them, if they have a recovery point.`;
    const [from, to] = [imageName(current.spec), imageName(spec)];
    return {
      code: "older-image",
      message: `${spec.name} has data, and would go back ${from === to ? "to its image" : `from ${from} to ${to}`} of revision ${target.number}. An older image may refuse or damage data that a newer one has written. ${advice}`,
    };
  });
}

function deploymentsWith(view: View, stack: Stack, wanted: ServiceSpec): Deployment[] {
  return deploymentsOf(stack).filter((deployment) =>
    contentOf(view, deployment).services.some(
      ({ spec }) => spec.name === wanted.name && hasSameImage(spec, wanted),
    ),
  );
}

/**
 * The number of the revision that brought the service the image of these deployments. A rollback
 * points to it even when the history no longer has it.
 */
function introducedIn(deployments: readonly Deployment[], name: string): number {
  const numbers = deployments.map(({ number, rollbackTo, keptImages }) => {
    const kept = keptImages?.find(({ service }) => service === name);
    return kept?.revision ?? rollbackTo ?? number;
  });
  return Math.min(...numbers);
}

/** Whether the service has failed ever since it got its image, as after `--no-rollback`. */
function neverRan({ progress }: Stack, { name }: ServiceSpec, since: number): boolean {
  const { state, lastRanIn = 0 } = progress.find((each) => each.name === name) ?? {};
  return state === "failed" && lastRanIn < since;
}

/** Whether only the uploaded content differs, and not the name of the image. */
function isRebuilt(current: ServiceSpec, { labels, task: { container } }: ServiceSpec): boolean {
  const isUploaded = (container.bundle ?? storedImageDigest(container.image)) !== undefined;
  return isUploaded && labels[IMAGE_LABEL] === current.labels[IMAGE_LABEL];
}
