import { setTimeout as sleep } from "node:timers/promises";
import type { RevisionFailureJson, RevisionJson, StackJson } from "@waggle/client";
import { messageOf } from "@waggle/client/internal";
import { type Deployment, repeatWhileDown } from "./deployment.ts";
import { DeployError } from "./errors.ts";
import * as limits from "./limits.ts";

const READ = { timeoutMs: limits.DEPLOY_READ_TIMEOUT_MS };

/**
 * Reports the progress of a revision until it is deployed and all services are ready.
 * @throws DeployError if it fails or is replaced, after its rollback has ended.
 */
export async function followRevision(deployment: Deployment, number: number): Promise<void> {
  const { client, stack: name, emit } = deployment;
  const watch = createWatch(deployment, { isOwn: true });
  // The next deployment can begin between two reads.
  const find = async (wanted: number, known: RevisionJson): Promise<RevisionJson | undefined> => {
    if (known.Number <= wanted) return known.Number === wanted ? known : undefined;
    const history = await repeatWhileDown(deployment, () => client.stacks.history(name, READ));
    return history.find((kept) => kept.Number === wanted);
  };
  const latest = await watch.untilEnded(number);
  const own = await find(number, latest);
  if (own?.State === "deployed") return watch.untilReady(number);
  if (own?.Failure === undefined)
    throw new DeployError(
      "replaced",
      `revision ${latest.Number} replaced this deployment before it was complete.`,
    );
  await reportFailure(deployment, own.Failure);
  const failed = `revision ${number} of ${name} failed`;
  let rollback = await find(number + 1, latest);
  if (rollback?.RollbackTo === undefined)
    throw new DeployError(
      "failed",
      `${failed}, and was not rolled back. Deploy a corrected version, or see \`swarm-node stack logs ${name}\`.`,
    );
  const { RollbackTo: restored } = rollback;
  // If a service with data fails in a rollback, a further one gives it another image.
  for (let next: RevisionJson | undefined = rollback; next?.RollbackTo === restored;) {
    emit({ type: "rolling-back", revision: restored });
    for (const { Service: subject, Message: message } of next.KeptImages ?? [])
      emit({ type: "notice", subject, message });
    const newest = await watch.untilEnded(next.Number);
    rollback = await find(next.Number, newest);
    if (rollback?.Failure === undefined) break;
    await reportFailure(deployment, rollback.Failure);
    next = await find(next.Number + 1, newest);
  }
  if (rollback?.State !== "deployed")
    throw new DeployError(
      "failed",
      `${failed}, and its rollback did not complete. See \`swarm-node explain stack ${name}\`.`,
    );
  throw new DeployError(
    "rolled-back",
    `${failed}. The stack is back at revision ${restored}${exceptionsOf(rollback)}; data in volumes were not rolled back.${own.PointVolumes ? ` To bring them back too: \`swarm-node stack rollback ${name} --with-data\`.` : ""}`,
  );
}

function exceptionsOf({ KeptImages: kept = [] }: RevisionJson): string {
  const texts = kept.map(({ Service, Revision }) => `${Service} (revision ${Revision})`);
  return texts.length === 0 ? "" : `, except for ${texts.join(", ")}`;
}

interface Watch {
  /** Resolves to the latest revision, when this one is over. */
  untilEnded(number: number): Promise<RevisionJson>;
  /** A revision that was deployed earlier may have lost tasks since. */
  untilReady(number: number): Promise<void>;
}

/** Reads the stack again and again, and reports each service whose state has changed. If none does, it reports why. */
export function createWatch(deployment: Deployment, { isOwn }: { isOwn: boolean }): Watch {
  const { client, stack: name, signal, emit } = deployment;
  const shown = new Map<string, string>();
  let last: StackJson | undefined;
  let explainAtMs = Infinity;
  const read = async (): Promise<StackJson> => {
    try {
      if (last !== undefined) await sleep(limits.DEPLOY_POLL_MS, undefined, { signal });
      return (last = await repeatWhileDown(deployment, () => client.stacks.inspect(name, READ)));
    } catch (cause) {
      const reason = signal.aborted ? "stopped waiting." : messageOf(cause);
      const effect = isOwn ? "The managers go on" : "Nothing was changed";
      const message = `${reason} ${effect}: see \`swarm-node stack ls\`.`;
      throw new DeployError(signal.aborted ? "aborted" : "lost", message, { cause });
    }
  };
  const show = ({ Services: services }: StackJson): void => {
    for (const service of services) {
      const { Name, State, Message } = service;
      const text = State === "ready" ? "ready" : Message;
      // A service that is ready from the start is no news.
      if (text === (shown.get(Name) ?? "ready")) continue;
      emit({ type: "service", service });
      shown.set(Name, text);
      explainAtMs = performance.now() + limits.DEPLOY_EXPLAIN_AFTER_MS;
    }
  };
  const explainStandstill = async (): Promise<void> => {
    if (performance.now() < explainAtMs) return;
    explainAtMs = Infinity;
    const explanation = await client.stacks.explain(name, READ).catch(() => undefined);
    const problems = explanation?.Findings.filter(({ Severity }) => Severity === "problem") ?? [];
    if (problems.length > 0) emit({ type: "stalled", findings: problems });
  };
  return {
    untilEnded: async (number) => {
      for (;;) {
        const stack = await read();
        if (stack.Revision.Number === number) show(stack);
        if (stack.Revision.Number !== number || stack.Revision.State !== "deploying")
          return stack.Revision;
        await explainStandstill();
      }
    },
    untilReady: async (number) => {
      const endMs = performance.now() + limits.UNHEALTHY_STACK_WAIT_MS;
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

async function reportFailure(
  { client, emit }: Deployment,
  { Service: service, Message: message, TaskID: taskId }: RevisionFailureJson,
): Promise<void> {
  emit({ type: "service-failed", service, message });
  if (taskId === undefined) return;
  const lines: string[] = [];
  let problem: string | undefined;
  const options = {
    tail: limits.FAILURE_LOG_LINES,
    signal: AbortSignal.timeout(limits.DEPLOY_READ_TIMEOUT_MS),
  };
  try {
    for await (const { text } of client.tasks.logs(taskId, options)) lines.push(text);
  } catch (error) {
    problem = messageOf(error);
  }
  emit({ type: "task-output", lines, problem });
}
