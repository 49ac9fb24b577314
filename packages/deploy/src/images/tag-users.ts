// Decides which services keep the image that their tag stands for. A new version of a database may
// convert its files, so a service with data gets one only if the user asks for it.
import type { ServiceSpecJson } from "@waggle/client";
import type { DeployedIndex, TaggedService } from "./deployed-index.ts";
import { isFromRegistry, tagOf } from "./image-names.ts";

/** A service of the project, or one of its `pre_start` steps, with the tag that it names. */
export interface TagUser extends TaggedService {
  readonly pullPolicy: string | undefined;
  readonly isStep: boolean;
  /** Whether the option `pull` names its service. */
  readonly isPulled: boolean;
}

export interface TagChoice {
  /** The image that the tag stands for so far. */
  readonly current?: string | undefined;
  /** `keep`: data depend on `current`. `pull`: the user asks for the newest image. */
  readonly intent?: "keep" | "pull" | undefined;
}

/** What holds for all users of one tag. */
interface TagFacts {
  /** The first image from a registry that the stack runs under the tag. */
  readonly running: string | undefined;
  /** The first image on which data depend. */
  readonly held: string | undefined;
  /** Whether `pull` names a service with data, or any user if none has data. */
  readonly isPulled: boolean;
  /** Whether a service with data asks for the newest image. */
  readonly movesOn: boolean;
}

/** Returns a function that chooses for one of `users`, which are all of the project. */
export function createTagChooser(
  deployed: DeployedIndex,
  users: readonly TagUser[],
): (user: TagUser) => TagChoice {
  const usersByTag = Map.groupBy(users, ({ image }) => tagOf(image));
  const listed = new Set(users.map(({ spec }) => spec.Name));
  const factsByTag = new Map<string, TagFacts>();
  const ownsData = (user: TagUser): boolean =>
    deployed.hasData(user.spec) || deployed.lastImageOf(user) !== undefined;

  const readFacts = (image: string): TagFacts => {
    const sharers = usersByTag.get(tagOf(image)) ?? [];
    const services = deployed.servicesUnderTag(image);
    const owners = sharers.filter(ownsData);
    const leaders = owners.filter((each) => !isJob(each));
    const [held] = [
      ...owners
        .filter((each) => !asksForNewest(each))
        .flatMap((each) => deployed.ownImageOf(each) ?? []),
      ...services.filter((each) => !listed.has(each.Name) && deployed.hasData(each)).map(imageOf),
    ];
    return {
      running: services.map(imageOf).find(isFromRegistry),
      held,
      isPulled: (leaders.length > 0 ? leaders : sharers).some(({ isPulled }) => isPulled),
      movesOn: leaders.some(asksForNewest),
    };
  };

  return (user) => {
    const facts = factsByTag.getOrInsertComputed(tagOf(user.image), () => readFacts(user.image));
    const own = deployed.ownImageOf(user);
    const current = own ?? facts.running;
    if (asksForNewest(user)) return { current, intent: "pull" };
    // A job, or a service without data, is often a tool of the database, and needs its version.
    if (!ownsData(user) || isJob(user)) {
      if (facts.isPulled) return { current, intent: "pull" };
      if (facts.movesOn) return { current };
    }
    return facts.held === undefined ? { current } : { current: own ?? facts.held, intent: "keep" };
  };
}

/** Whether a policy has Compose ask the registry although it has the image. */
export function refreshes(pullPolicy: string | undefined): boolean {
  return /^(?:always|refresh|daily|weekly|every_.*)$/.test(pullPolicy ?? "");
}

function imageOf({ TaskTemplate }: ServiceSpecJson): string {
  return TaskTemplate.ContainerSpec.Image;
}

function asksForNewest({ isPulled, pullPolicy }: TagUser): boolean {
  return isPulled || refreshes(pullPolicy);
}

function isJob({ isStep, spec: { Mode } }: TagUser): boolean {
  return isStep || (Mode?.ReplicatedJob ?? Mode?.GlobalJob) !== undefined;
}
