import type {
  Deployment,
  RevisionSpec,
  Service,
  Stack,
  StackService,
  View,
} from "@waggle/swarm-state";
import {
  imageRepository,
  NO_REGISTRY_LOGIN,
  renameRouteSecrets,
  toStackService,
} from "@waggle/swarm-state/internal";
import { list, networkSpecSchema, stackServiceSchema } from "@waggle/swarm-state/schema";
import { validateName } from "../../control/validate/values.ts";
import { validateNetwork } from "../../control/validate/network.ts";
import {
  ControlError,
  controlErrorOf,
  invalid,
  isControlError,
  precondition,
} from "../../errors.ts";
import type { ForkWork } from "../../explain/fork.ts";
import { deepEqual } from "../../internal/deep-equal.ts";
import { checkParameters, readParameters } from "../../requests.ts";
import { routeSpecsOf, validateRoutesFit } from "../../rules/endpoints/routes.ts";
import { withOwnUser } from "../../rules/own-users.ts";
import { isRestricted, requireStackAccess } from "../../rules/ownership.ts";
import { runsOf } from "../../rules/revision-runs.ts";
import { refuseBypasses } from "../../rules/routes/bypasses.ts";
import { validateTimes } from "../../rules/schedules/occurrences.ts";
import {
  contentOf,
  deployedServices,
  deploymentsOf,
  FILE_KINDS,
  type FileKind,
  membersOf,
  requireStack,
} from "../../rules/stack-members.ts";
import type { DeployRequest, StackSpec } from "./api.ts";
import { withReadPaths } from "./data/readers.ts";
import { createFileFinder, type StackFile } from "./files.ts";
import { STACK_SERVICES_MAX } from "./limits.ts";
import { requireCapacityForServices, requireCapacityForStack } from "../../rules/swarm-size.ts";
import { servicesInOrder, withStackLabel } from "./normalise.ts";
import { refuseFailoverOfMembers } from "./data/failover.ts";

/** The revision that a request asks for. */
export interface Proposal {
  readonly content: RevisionSpec;
  /** The secrets and configs to write before the revision. */
  readonly files: readonly StackFile[];
  /** The deployment that a rollback restores. Absent otherwise. */
  readonly restores?: Deployment | undefined;
}

const jobsSchema = list(stackServiceSchema, STACK_SERVICES_MAX);

/**
 * Validates a request, and builds its revision.
 * @throws ControlError `invalid-argument`, `not-found`, `failed-precondition`; the errors of the
 *   store.
 */
export async function buildProposal(context: ForkWork, request: DeployRequest): Promise<Proposal> {
  const { fork, newId, pause } = context;
  const { name, spec, rollbackTo } = request;
  requireStackAccess(context.caller, name);
  withErrorContext(`stack ${name}`, () => validateName(name));
  if (request.points !== undefined && request.withData !== true) {
    throw invalid("--point needs --with-data. Nothing changed.");
  }
  if (spec === undefined) {
    const restores = rollbackTarget(fork.view(), request);
    return { content: contentOf(fork.view(), restores), files: [], restores };
  }
  if (request.withData === true) throw invalid("only a rollback can restore data");
  if (rollbackTo !== undefined) {
    throw invalid("a request has a spec or a revision to return to, not both");
  }
  requireCapacityForStack(fork.view(), name);
  const proposal = await fromSpec(context, name, spec);
  requireCapacityForServices(
    fork.view(),
    proposal.content.services.map((each) => each.spec.name),
  );
  refuseFailoverOfMembers(fork.view(), proposal.content);
  await pause();
  // The store refuses a revision that is too large, or too new for a manager.
  fork.update((tx) => tx.create({ kind: "revision", id: newId(), spec: proposal.content }));
  await pause();
  return proposal;
}

/** Runs `run`, and adds the affected part of the stack to its errors. */
export function withErrorContext<T>(subject: string, run: () => T): T {
  try {
    return run();
  } catch (thrown) {
    const cause = controlErrorOf(thrown);
    if (!isControlError(cause) || cause.code === "permission-denied") throw cause;
    throw new ControlError(cause.code, `${subject}: ${cause.message}`, { cause: thrown });
  }
}

async function fromSpec(context: ForkWork, stack: string, spec: StackSpec): Promise<Proposal> {
  const { fork, newId, pause } = context;
  const view = fork.view();
  for (const [at, service] of spec.services.entries()) {
    await pause();
    const path = `request.spec.services[${at}]`;
    checkParameters(stackServiceSchema, path, service);
    checkParameters(jobsSchema, `${path}.preStart`, service.preStart);
  }
  const ordered = withReadPaths(servicesInOrder(spec));
  for (const { spec: each } of ordered) {
    withErrorContext(`service ${each.name}`, () => {
      routeSpecsOf(each);
      refuseBypasses(each);
    });
  }
  validateRoutesFit(ordered.map((service) => service.spec));
  const files: StackFile[] = [];
  const names = { secret: new Map<string, string>(), config: new Map<string, string>() };
  for (const kind of FILE_KINDS) {
    const find = createFileFinder(view, { kind, stack, newId });
    for (const given of spec[`${kind}s`]) {
      await pause();
      const file = withErrorContext(`${kind} ${given.name}`, () => find(given));
      names[kind].set(given.name, file.spec.name);
      files.push(file);
    }
  }
  const services: StackService[] = [];
  for (const service of ordered) {
    await pause();
    withErrorContext(`service ${service.spec.name}`, () =>
      validateTimes(service.spec, context.nextTime),
    );
    const stored = (kind: FileKind): StackService["secrets"] =>
      service[`${kind}s`].map(({ name, file }) => ({ name: names[kind].get(name) ?? name, file }));
    const labels = renameRouteSecrets(
      service.spec.labels,
      (name) => names.secret.get(name) ?? name,
    );
    // A step before a service prepares files for it, so both have one user.
    const owner = service.precedes ?? service.spec.name;
    const live = view.byName("service", owner)?.spec;
    services.push(
      readParameters(stackServiceSchema, service.spec.name, {
        ...service,
        spec: withOwnUser(
          view,
          withStackLabel({ ...withCredentials(context, service), labels }, stack),
          live,
          owner,
        ),
        secrets: stored("secret"),
        configs: stored("config"),
      }),
    );
  }
  const networks = spec.networks.map((network) => {
    withErrorContext(`network ${network.name}`, () => validateNetwork(network));
    return readParameters(networkSpecSchema, network.name, withStackLabel(network, stack));
  });
  const [secrets, configs] = [[...names.secret.values()], [...names.config.values()]];
  return { content: { services, networks, secrets, configs }, files };
}

/**
 * A service keeps its credentials while its image comes from the same place. For the role `deploy`,
 * that is the repository. An empty login removes them.
 */
function withCredentials({ fork, caller }: ForkWork, { spec }: StackService): StackService["spec"] {
  const placeOf = isRestricted(caller) ? imageRepository : originOf;
  const { container } = spec.task;
  const live = fork.view().byName("service", spec.name)?.spec.task.container;
  const isSamePlace = live !== undefined && placeOf(live.image) === placeOf(container.image);
  const login = container.registryAuth ?? (isSamePlace ? live.registryAuth : undefined);
  const registryAuth = login === NO_REGISTRY_LOGIN ? undefined : login;
  if (registryAuth === container.registryAuth) return spec;
  return { ...spec, task: { ...spec.task, container: { ...container, registryAuth } } };
}

function originOf(image: string): string {
  return image.slice(0, image.indexOf("/") + 1);
}

/**
 * Chooses the deployment to roll back to. With `version`, the target is the same when the request
 * is repeated.
 */
function rollbackTarget(
  view: View,
  { name, rollbackTo, version, withData }: DeployRequest,
): Deployment {
  const stack = requireStack(view, name);
  const all = deploymentsOf(stack);
  if (rollbackTo !== undefined) {
    const found = all.find(({ number }) => number === rollbackTo);
    if (found !== undefined) return found;
    const kept = all.map(({ number }) => number).join(", ");
    throw new ControlError(
      "not-found",
      `stack ${name} has no revision ${rollbackTo}, only ${kept}`,
    );
  }
  const known = all.filter(({ number }) => number <= (version ?? Infinity));
  const current = known.pop();
  const restored = withData === true && current ? targetWithData(stack, current) : undefined;
  if (restored !== undefined) return restored;
  const isLeft = (other: Deployment): boolean =>
    current?.state === "deployed" && deepEqual(contentOf(view, other), contentOf(view, current));
  const found = known.findLast((other) => other.state === "deployed" && !isLeft(other));
  if (found !== undefined) return found;
  throw precondition(`stack ${name} has no earlier good revision to return to`);
}

/**
 * The default target of a data rollback. After a rollback that left the data unchanged, such as an
 * automatic one, the user wants the data of the same revision. After one with data, the user wants
 * to undo it. `undefined` after other deployments.
 */
function targetWithData(stack: Stack, latest: Deployment): Deployment | undefined {
  const wanted = latest.data?.phase === "done" ? latest.data.replaces : latest.rollbackTo;
  if (wanted !== undefined) {
    return deploymentsOf(stack).find(({ number }) => number === wanted) ?? latest;
  }
  if (runsOf(stack).includes(latest)) return undefined;
  throw precondition(
    `revision ${latest.number} has changed no service and no data, so it needs no rollback with data. Nothing changed.` +
      ` To go back further, name a revision of \`swarm-node stack history ${stack.name}\`.`,
  );
}

/**
 * What runs under the label of a stack that has no revisions yet. A failed first deployment returns
 * to it.
 */
export function runningContent(view: View, stack: string): RevisionSpec | undefined {
  const services = deployedServices(view, stack).map((service) => asStackService(view, service));
  if (services.length === 0) return undefined;
  const names = (kind: FileKind) => membersOf(view, kind, stack).map(({ spec }) => spec.name);
  const networks = membersOf(view, "network", stack).map(({ spec }) => spec);
  return { services, networks, secrets: names("secret"), configs: names("config") };
}

export function asStackService(view: View, { spec }: Service): StackService {
  return toStackService(spec, (id) => view.get("network", id)?.spec.name ?? id);
}
