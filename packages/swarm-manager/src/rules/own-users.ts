// Decides when a process service gets a user of its own. Services from before that default keep the
// node's user until they are deployed again, because their files may belong to it.
import type { ContainerSpec, NodeDescription, ServiceSpec, View } from "@waggle/swarm-state";
import { executorFor, type ProcessFeature, swarmStateVersion } from "@waggle/swarm-state/internal";

const OWN_USERS_STATE_VERSION = 22;

const OWN_USERS_FEATURE: ProcessFeature = "process-users";
const PRIVILEGES_FEATURE: ProcessFeature = "process-privileges";

type Engine = NodeDescription["engine"];

/** Whether the node runs as root, and can change the user of a process. */
export function switchesUsers({ features = [] }: Engine): boolean {
  return features.includes(PRIVILEGES_FEATURE);
}

/** Whether the node would run a task as root, although the task has a user of its own. */
export function ignoresOwnUsers(engine: Engine): boolean {
  return switchesUsers(engine) && engine.features?.includes(OWN_USERS_FEATURE) !== true;
}

/** Whether it is a process that names no user, and has none of its own. */
export function lacksOwnUser(container: ContainerSpec): boolean {
  return wantsOwnUser(container) && container.ownUser === undefined;
}

/** The user of a process that lacks one of its own, on a node that runs as root. */
export function sharedUserOf({ bundle }: ContainerSpec): string {
  return bundle === undefined ? "root" : "nobody";
}

function wantsOwnUser({ image, user }: ContainerSpec): boolean {
  return executorFor(image) === "process" && user === "";
}

/** The paths of its node that a task may write to. */
export function writablePathsOf({ mounts = [] }: ContainerSpec): string[] {
  return mounts.filter(({ type, readOnly }) => type === "bind" && !readOnly).map((m) => m.source);
}

/**
 * Derives `ownUser`, whatever the client has sent.
 * @param live - the spec of the service, if it exists.
 * @param owner - the service whose user it gets.
 */
export function withOwnUser(
  view: View,
  spec: ServiceSpec,
  live: ServiceSpec | undefined,
  owner: string = spec.name,
): ServiceSpec {
  const getsOne =
    wantsOwnUser(spec.task.container) &&
    swarmStateVersion(view) >= OWN_USERS_STATE_VERSION &&
    (live === undefined || !lacksOwnUser(live.task.container) || canConvertServices(view));
  return withOwnUserSetTo(spec, getsOne ? owner : undefined);
}

export function withOwnUserSetTo(spec: ServiceSpec, ownUser: string | undefined): ServiceSpec {
  const { ownUser: given, ...rest } = spec.task.container;
  if (given === ownUser) return spec;
  const container = ownUser === undefined ? rest : { ...rest, ownUser };
  return { ...spec, task: { ...spec.task, container } };
}

/**
 * Whether existing services get their own users now. That needs a node on which it changes
 * something, and must not drive a service off a node that is not updated yet.
 */
export function canConvertServices(view: View): boolean {
  const engines = [...view.list("node")]
    .filter(({ status }) => status.state !== "down")
    .flatMap(({ description }) => description?.engine ?? []);
  return (
    swarmStateVersion(view) >= OWN_USERS_STATE_VERSION &&
    engines.some(switchesUsers) &&
    !engines.some(ignoresOwnUsers)
  );
}
