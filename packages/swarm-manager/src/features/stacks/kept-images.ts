// Chooses the images of stateful services in a rollback. A new version of a database converts its
// files. The old version then refuses them, or damages them. So an automatic rollback leaves a
// service with data on the image that it ran on. If it fails on that image too, only the user may
// try the older one. If it fails on the older one, a further rollback gives it the newer one again.
import type {
  DeploymentFailure,
  KeptImage,
  RevisionSpec,
  Stack,
  StackService,
  View,
} from "@waggle/swarm-state";
import { contentOf, deploymentsOf } from "../../rules/stack-members.ts";
import { abbreviateList } from "../../rules/format.ts";
import { changesImageOnData } from "./data/shared-data.ts";
import { hasStartedNewTasks, ranWell } from "./last-run.ts";
import { NAMED_VALUES_MAX, STACK_TEXT_MAX } from "./limits.ts";
import { imageName } from "./moved-tags.ts";
import type { Rollout } from "./rollout.ts";
import { valueChanges } from "./value-changes.ts";

/** A service as one of the stack's deployments has it. */
interface ImageChoice {
  readonly number: number;
  readonly content: RevisionSpec;
  readonly service: StackService;
  /** Absent if the rollback restores that deployment anyway. */
  readonly reason?: KeptImage["reason"];
}

/**
 * The content of a rollback in which some services do not have the image of the restored
 * deployment.
 */
export interface PartialRollback {
  readonly content: RevisionSpec;
  readonly keptImages: readonly KeptImage[];
}

const REASONS: Readonly<Record<KeptImage["reason"], string>> = {
  "ran-well": "it ran well on it, and an older image may refuse or damage its data",
  starting: "it had begun to start on it, and an older image may refuse or damage its data",
  "restored-image-failed": "it has data, and did not run on the image of the rollback",
};

/**
 * Builds the partial rollback to `good` after the stack's deployment has failed. Undefined if no
 * service keeps its new image.
 */
export function keepImages(
  rollout: Rollout,
  stack: Stack,
  good: RevisionSpec,
): PartialRollback | undefined {
  const choices = good.services.flatMap(({ spec }) => {
    const last = lastRunOf(rollout, stack, spec.name);
    return last && changesImageOnData(rollout.view, last.service.spec, spec) ? last : [];
  });
  if (choices.length === 0) return undefined;
  return describeMix(rollout.view, good, choices.reduce(withService, good), choices);
}

/**
 * The rollback that follows a failed one. Undefined if no failed service has another image to try.
 */
export function switchImages(rollout: Rollout, stack: Stack): PartialRollback | undefined {
  const choices = [...rollout.progress.values()]
    .filter(({ state }) => state === "failed")
    .flatMap(({ name }) => otherChoiceOf(rollout, stack, name) ?? []);
  if (choices.length === 0) return undefined;
  const { view, content } = rollout;
  const { keptImages = [], rollbackTo } = stack.deployment;
  const others = content.services.flatMap((service) => {
    const { name } = service.spec;
    const kept = keptImages.find((each) => each.service === name);
    if (kept === undefined || choices.some((each) => each.service.spec.name === name)) return [];
    const origin = contentIn(view, stack, kept.revision) ?? content;
    return { number: kept.revision, content: origin, service, reason: kept.reason };
  });
  const restored = contentIn(view, stack, rollbackTo) ?? content;
  return describeMix(view, restored, choices.reduce(withService, content), [...others, ...choices]);
}

/** Whether a further rollback follows if the service fails in this one. */
export function hasFallbackImage(rollout: Rollout, stack: Stack, name: string): boolean {
  return otherChoiceOf(rollout, stack, name) !== undefined;
}

function lastRunOf(rollout: Rollout, stack: Stack, name: string): ImageChoice | undefined {
  const { state, lastRanIn } = rollout.progress.get(name) ?? {};
  const isStarting = state === "updating" && hasStartedNewTasks(rollout, name);
  const number = isStarting || ranWell(rollout, name) ? stack.deployment.number : lastRanIn;
  const choice = serviceIn(rollout, stack, name, number);
  return choice && { ...choice, reason: isStarting ? "starting" : "ran-well" };
}

/** The image that a service had before the rollback, if it may not run on the restored one. */
function otherChoiceOf(rollout: Rollout, stack: Stack, name: string): ImageChoice | undefined {
  const { rollbackTo, keptImages = [], onFailure, data } = stack.deployment;
  // The newer image would change the restored data again.
  if (data !== undefined) return undefined;
  const current = rollout.services.get(name);
  if (rollbackTo === undefined || onFailure === "stop" || current === undefined) return undefined;
  if (keptImages.some(({ service }) => service === name)) return undefined;
  const last = serviceIn(rollout, stack, name, rollout.progress.get(name)?.lastRanIn);
  return last && changesImageOnData(rollout.view, last.service.spec, current.spec)
    ? { ...last, reason: "restored-image-failed" }
    : undefined;
}

/** Adds the commands that decide to the failure of a rollback, if a kept image has failed in it. */
export function withKeptImageAdvice(
  { progress }: Rollout,
  { name, deployment, history }: Stack,
  failure: DeploymentFailure,
): DeploymentFailure {
  const { keptImages = [], rollbackTo = 0 } = deployment;
  const kept = keptImages.find(
    ({ service, reason }) =>
      reason !== "restored-image-failed" && progress.get(service)?.state === "failed",
  );
  if (kept === undefined) return failure;
  const command = `swarm-node stack rollback ${name} ${rollbackTo}`;
  const hasPoint = history.some(({ number, point }) => number > rollbackTo && point?.isTaken);
  const advice = [
    `${kept.service} stays on the image of revision ${kept.revision}, which may have converted its data`,
    ...(hasPoint
      ? [`To return to the earlier image with the earlier data: \`${command} --with-data\``]
      : []),
    `To try the earlier image on the data as they are: \`${command} --accept older-image\``,
  ];
  return { ...failure, message: [failure.message, ...advice].join(". ") };
}

function serviceIn(
  { view }: Rollout,
  stack: Stack,
  name: string,
  wanted: number | undefined,
): ImageChoice | undefined {
  const content = contentIn(view, stack, wanted);
  if (content === undefined || wanted === undefined) return undefined;
  const service = content.services.find(({ spec }) => spec.name === name);
  return service && { number: wanted, content, service };
}

function contentIn(view: View, stack: Stack, wanted: number | undefined): RevisionSpec | undefined {
  const deployment = deploymentsOf(stack).find(({ number }) => number === wanted);
  return deployment && contentOf(view, deployment);
}

/**
 * Describes a partial rollback. A database that keeps a new password refuses an application that
 * has the old one again. So messages name both.
 */
function describeMix(
  view: View,
  restored: RevisionSpec,
  content: RevisionSpec,
  choices: readonly ImageChoice[],
): PartialRollback {
  const differing = (service: StackService, { services }: RevisionSpec): string[] => {
    const other = services.find(({ spec }) => spec.name === service.spec.name) ?? service;
    return [...valueChanges(view, other, service).keys()];
  };
  const list = (names: readonly string[]): string =>
    abbreviateList(names, NAMED_VALUES_MAX, (name) => name.slice(0, STACK_TEXT_MAX));
  const reverted = new Map<number, string[]>();
  const keptImages = choices.flatMap(
    ({ number, content: origin, service, reason }): KeptImage[] => {
      if (reason === undefined) return [];
      let message = `stays on ${imageName(service.spec)} of revision ${number}, because ${REASONS[reason]}`;
      const own = differing(service, restored);
      if (own.length > 0) {
        const others =
          reverted.get(number) ??
          content.services.flatMap((other) =>
            differing(other, origin).map((name) => `${name} of ${other.spec.name}`),
          );
        reverted.set(number, others);
        // Users of other stacks see the text before the first colon.
        message += `. These stay as in revision ${number} too: ${list(own)}`;
        if (others.length > 0) {
          message += `. They may differ from those that went back: ${list(others)}`;
        }
      }
      return [{ service: service.spec.name, revision: number, reason, message }];
    },
  );
  return { content, keptImages };
}

/**
 * Replaces one service in a revision. An image may need the settings that came with it, so they
 * stay too. The other services must still reach it.
 */
function withService(base: RevisionSpec, { content, service, reason }: ImageChoice): RevisionSpec {
  const replace = (other: StackService): StackService => {
    if (other.spec.name !== service.spec.name) return other;
    const networks =
      reason === undefined ? service.networks : joinByName(service.networks, other.networks);
    return { ...service, networks, dependsOn: other.dependsOn };
  };
  const usedNetworks = content.networks.filter(({ name }) => hasName(service.networks, name));
  // The labels of routes name secrets too.
  const labels = Object.values(service.spec.labels);
  const usedSecrets = content.secrets.filter(
    (name) => hasName(service.secrets, name) || labels.some((value) => value.includes(name)),
  );
  const usedConfigs = content.configs.filter((name) => hasName(service.configs, name));
  return {
    services: base.services.map(replace),
    networks: joinByName(base.networks, usedNetworks),
    secrets: [...new Set([...usedSecrets, ...base.secrets])],
    configs: [...new Set([...usedConfigs, ...base.configs])],
  };
}

interface Named {
  readonly name: string;
}

function hasName(list: readonly Named[], wanted: string): boolean {
  return list.some(({ name }) => name === wanted);
}

function joinByName<T extends Named>(first: readonly T[], second: readonly T[]): T[] {
  return [...first, ...second.filter(({ name }) => !hasName(first, name))];
}
