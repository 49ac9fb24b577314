import { setTimeout as sleep } from "node:timers/promises";
import type {
  RevisionFailureJson,
  RevisionJson,
  StackPlanJson,
  StackJson,
  StackServiceStatusJson,
} from "@waggle/client";
import { messageOf } from "@waggle/client/internal";
import { type Deployment, repeatWhileDown } from "./deployment.ts";
import { DeployError } from "./errors.ts";
import * as limits from "./limits.ts";
import { createOutputReporter, type ReportOutput } from "./task-output.ts";

/** Time without progress after which a deployment reports the problems that `explain` knows. */
const DEPLOY_EXPLAIN_AFTER_MS = 10_000;
/** How long a deployment without a change waits for services that are not ready. */
const UNHEALTHY_STACK_WAIT_MS = 30_000;

/** How often a deployment reads the progress. */
const DEPLOY_POLL_MS = 200;

const READ_OPTIONS = { timeoutMs: limits.DEPLOY_READ_TIMEOUT_MS };

/**
 * Reports the progress of a revision until it is deployed and all services are ready.
 * @throws DeployError if it fails or is replaced, after its rollback has ended.
 */
export async function followRevision(
  deployment: Deployment,
  number: number,
  point?: StackPlanJson["Point"],
): Promise<void> {
  const { client, stack: name, emit } = deployment;
  const reportOutput = createOutputReporter(deployment);
  const watch = createWatch(deployment, {
    isOwn: true,
    onRead: createCrashReporter(deployment, reportOutput),
  });
  const reportFailure = async ({ Service, Message, TaskID }: RevisionFailureJson) => {
    emit({ type: "service-failed", service: Service, message: Message });
    if (TaskID !== undefined) await reportOutput(Service, TaskID);
  };
  // The next deployment can begin between two reads.
  const find = async (wanted: number, known: RevisionJson): Promise<RevisionJson | undefined> => {
    if (known.Number <= wanted) return known.Number === wanted ? known : undefined;
    const history = await repeatWhileDown(deployment, () =>
      client.stacks.history(name, READ_OPTIONS),
    );
    return history.find((kept) => kept.Number === wanted);
  };
  const latest = await watch.untilEnded(number);
  const own = await find(number, latest);
  if (point !== undefined && own?.State === "deployed" && own.PointVolumes === undefined) {
    // The managers go on without a point only if no job runs, and no data gets a new image.
    const message = `this deployment has no recovery point, because ${point.Name} could not be taken in time. See \`swarm-node explain stack ${name}\``;
    emit({ type: "notice", subject: name, message });
  }
  if (own?.State === "deployed") return watch.untilReady(number);
  if (own?.Failure === undefined) {
    throw new DeployError(
      "replaced",
      `revision ${latest.Number} replaced this deployment before it was complete.`,
    );
  }
  await reportFailure(own.Failure);
  const failed = `revision ${number} of ${name} failed`;
  let rollback = await find(number + 1, latest);
  if (rollback?.RollbackTo === undefined) {
    throw new DeployError(
      "failed",
      `${failed}, and was not rolled back. Deploy a corrected version, or see \`swarm-node stack logs ${name}\`.`,
    );
  }
  const { RollbackTo: restored } = rollback;
  // If a service with data fails during the rollback, the managers start another rollback with a
  // different image for it. Follow each one.
  for (let next: RevisionJson | undefined = rollback; next?.RollbackTo === restored;) {
    emit({ type: "rolling-back", revision: restored });
    for (const { Service: subject, Message: message } of next.KeptImages ?? []) {
      emit({ type: "notice", subject, message });
    }
    const newest = await watch.untilEnded(next.Number);
    rollback = await find(next.Number, newest);
    if (rollback?.Failure === undefined) break;
    await reportFailure(rollback.Failure);
    next = await find(next.Number + 1, newest);
  }
  if (rollback?.State !== "deployed") {
    throw new DeployError(
      "failed",
      `${failed}, and its rollback did not complete. See \`swarm-node explain stack ${name}\`.`,
    );
  }
  throw new DeployError(
    "rolled-back",
    `${failed}. The stack is back at revision ${restored}${exceptionsOf(rollback)}; data in volumes were not rolled back.${own.PointVolumes ? ` To bring them back too: \`swarm-node stack rollback ${name} --with-data\`.` : ""}${olderImagesAdvice(name, rollback)}`,
  );
}

function olderImagesAdvice(
  stack: string,
  { KeptImages: kept = [], RollbackTo }: RevisionJson,
): string {
  if (kept.every(({ Reason }) => Reason === "restored-image-failed")) return "";
  return ` If a kept image is the cause, and has not converted its data: \`swarm-node stack rollback ${stack} ${RollbackTo} --accept older-image\`.`;
}

function exceptionsOf({ KeptImages: kept = [] }: RevisionJson): string {
  const texts = kept.map(({ Service, Revision }) => `${Service} (revision ${Revision})`);
  return texts.length === 0 ? "" : `, except for ${texts.join(", ")}`;
}

interface WatchOptions {
  readonly isOwn: boolean;
  /** Called with each polled state of the awaited revision. */
  readonly onRead?: (stack: StackJson) => Promise<void>;
}

interface Watch {
  /** Waits until this revision has finished, and resolves to the latest revision. */
  untilEnded(number: number): Promise<RevisionJson>;
  /**
   * Waits until all services are ready. A revision that was deployed earlier may have lost tasks
   * since.
   */
  untilReady(number: number): Promise<void>;
}

/**
 * Polls the stack, and reports each service whose state has changed. If progress stalls, reports
 * why.
 */
export function createWatch(deployment: Deployment, { isOwn, onRead }: WatchOptions): Watch {
  const { client, stack: name, signal, emit } = deployment;
  const hasChanged = createChangeFilter();
  let last: StackJson | undefined;
  const explained = new Set<string>();
  let explainAtMs = Infinity;
  const read = async (): Promise<StackJson> => {
    try {
      if (last !== undefined) await sleep(DEPLOY_POLL_MS, undefined, { signal });
      return (last = await repeatWhileDown(deployment, () =>
        client.stacks.inspect(name, READ_OPTIONS),
      ));
    } catch (cause) {
      const reason = signal.aborted ? "stopped waiting." : messageOf(cause);
      const effect = isOwn ? "The managers continue" : "Nothing was changed";
      const message = `${reason} ${effect}: see \`swarm-node stack ls\`.`;
      throw new DeployError(signal.aborted ? "aborted" : "lost", message, { cause });
    }
  };
  const show = ({ Services: services, Revision: revision }: StackJson): void => {
    for (const service of services.filter((each) => hasChanged(revision.Number, each))) {
      emit({ type: "service", service });
      explainAtMs = performance.now() + DEPLOY_EXPLAIN_AFTER_MS;
    }
  };
  const explainStandstill = async (): Promise<void> => {
    if (performance.now() < explainAtMs) return;
    explainAtMs = Infinity;
    const explanation = await client.stacks.explain(name, READ_OPTIONS).catch(() => undefined);
    const problems = explanation?.Findings.filter(({ Severity }) => Severity === "problem") ?? [];
    const findings = problems.filter(({ Text }) => {
      const key = `${last?.Revision.Number} ${Text}`;
      return !explained.has(key) && explained.add(key);
    });
    if (findings.length > 0) emit({ type: "stalled", findings });
  };
  return {
    untilEnded: async (number) => {
      for (;;) {
        const stack = await read();
        if (stack.Revision.Number !== number) return stack.Revision;
        show(stack);
        if (stack.Revision.State !== "deploying") return stack.Revision;
        await onRead?.(stack);
        await explainStandstill();
      }
    },
    untilReady: async (number) => {
      const endMs = performance.now() + UNHEALTHY_STACK_WAIT_MS;
      for (let stack = last ?? (await read()); ; stack = await read()) {
        if (stack.Revision.Number !== number) return;
        show(stack);
        const late = stack.Services.filter(({ State }) => State !== "ready");
        if (late.length === 0) return;
        if (performance.now() < endMs) continue;
        const names = late.map(({ Name }) => Name).join(", ");
        throw new DeployError(
          "unhealthy",
          `${name} is deployed, but not healthy: ${names}. See \`swarm-node explain stack ${name}\`.`,
        );
      }
    },
  };
}

/**
 * Creates a filter for repeated statuses. A service in a crash loop cycles through the same
 * messages with a growing count.
 */
function createChangeFilter(): (revision: number, service: StackServiceStatusJson) => boolean {
  const latest = new Map<string, string>();
  const steps = new Set<string>();
  return (revision, { Name, State, Message }) => {
    const text = State === "ready" ? "ready" : Message;
    const step = `${revision} ${Name} ${text.replace(/\d+ failed/, "failed")}`;
    // A service that is ready from the start is not reported.
    if (text === (latest.get(Name) ?? "ready") || (State === "updating" && steps.has(step))) {
      return false;
    }
    latest.set(Name, text);
    steps.add(step);
    return true;
  };
}

/**
 * Reports the first failed task of each service in a revision. The managers may restart it for
 * minutes.
 */
function createCrashReporter({ emit }: Deployment, reportOutput: ReportOutput) {
  const reported = new Set<string>();
  return async ({ Revision: revision, Services: services }: StackJson): Promise<void> => {
    for (const { Name: service, FailedTask: task } of services) {
      const key = `${revision.Number} ${service}`;
      if (task === undefined || reported.has(key)) continue;
      reported.add(key);
      emit({ type: "task-failed", service, message: task.Error });
      await reportOutput(service, task.ID);
    }
  };
}
