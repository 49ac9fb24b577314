import { setTimeout as sleep } from "node:timers/promises";
import type { Client, RevisionFailureJson, RevisionJson, StackJson } from "@waggle/client";
import { messageOf } from "../../../apps/swarm-node/src/errors.ts";
import type { CliIo } from "../../../apps/swarm-node/src/io/cli-io.ts";
import { useCliTerms } from "../../../apps/swarm-node/src/io/cli-terms.ts";
import { renderFindings } from "../../../apps/swarm-node/src/io/describe.ts";
import { oneLine } from "../../../apps/swarm-node/src/io/output.ts";
import {
  DEPLOY_EXPLAIN_AFTER_MS,
  DEPLOY_POLL_MS,
  DEPLOY_READ_TIMEOUT_MS,
  FAILURE_LOG_LINES,
  UNHEALTHY_STACK_WAIT_MS,
} from "../../../apps/swarm-node/src/limits.ts";
import { repeatWhileDown } from "./deployment.ts";

const READ = { timeoutMs: DEPLOY_READ_TIMEOUT_MS };

/**
 * Prints the progress of a revision until it is deployed and all services are ready.
 * @throws Error if it fails or is replaced, after its rollback has ended.
 */
export async function followRevision(
  client: Client,
  name: string,
  number: number,
  io: CliIo,
): Promise<void> {
  const watch = createWatch(client, name, io);
  // The next deployment can begin between two reads.
  const find = async (wanted: number, known: RevisionJson): Promise<RevisionJson | undefined> => {
    if (known.Number <= wanted) return known.Number === wanted ? known : undefined;
    const history = await repeatWhileDown(() => client.stacks.history(name, READ), io);
    return history.find((kept) => kept.Number === wanted);
  };
  const latest = await watch.untilEnded(number);
  const own = await find(number, latest);
  if (own?.State === "deployed") return watch.untilReady(number);
  if (own?.Failure === undefined)
    throw new Error(`revision ${latest.Number} replaced this deployment before it was complete.`);
  await printFailure(client, own.Failure, io);
  const failed = `revision ${number} of ${name} failed`;
  const next = await find(number + 1, latest);
  if (next?.RollbackTo === undefined) {
    throw new Error(
      `${failed}, and was not rolled back. Deploy a corrected version, or see \`swarm-node stack logs ${name}\`.`,
    );
  }
  io.err(`Rolling back to revision ${next.RollbackTo}.\n`);
  const rollback = await find(next.Number, await watch.untilEnded(next.Number));
  const { State: state, Failure: failure } = rollback ?? {};
  if (failure !== undefined) await printFailure(client, failure, io);
  throw new Error(
    state === "deployed"
      ? `${failed}. The stack is back at revision ${next.RollbackTo}; data in volumes were not rolled back.`
      : `${failed}, and its rollback did not complete. See \`swarm-node explain stack ${name}\`.`,
  );
}

/** Reads the stack again and again, and prints each service whose state has changed. If none does, it prints why. */
export function createWatch(client: Client, name: string, io: CliIo, { isOwn = true } = {}) {
  const shown = new Map<string, string>();
  let last: StackJson | undefined;
  let explainAtMs = Infinity;
  const read = async (): Promise<StackJson> => {
    try {
      if (last !== undefined) await sleep(DEPLOY_POLL_MS, undefined, { signal: io.signal });
      return (last = await repeatWhileDown(() => client.stacks.inspect(name, READ), io));
    } catch (cause) {
      const reason = io.signal.aborted ? "stopped waiting." : messageOf(cause);
      const effect = isOwn ? "The managers go on" : "Nothing was changed";
      throw new Error(`${reason} ${effect}: see \`swarm-node stack ls\`.`, { cause });
    }
  };
  const show = ({ Services: services }: StackJson): void => {
    for (const { Name, State, Message } of services) {
      const text = State === "ready" ? "ready" : oneLine(useCliTerms(Message));
      // A service that is ready from the start is no news.
      if (text === (shown.get(Name) ?? "ready")) continue;
      io.err(`  ${Name}: ${text}\n`);
      shown.set(Name, text);
      explainAtMs = performance.now() + DEPLOY_EXPLAIN_AFTER_MS;
    }
  };
  const explainStandstill = async (): Promise<void> => {
    if (performance.now() < explainAtMs) return;
    explainAtMs = Infinity;
    const explanation = await client.stacks.explain(name, READ).catch(() => undefined);
    const problems = explanation?.Findings.filter(({ Severity }) => Severity === "problem") ?? [];
    if (problems.length > 0) io.err(`${renderFindings(problems)}\n`);
  };
  return {
    /** Resolves to the latest revision, when this one is over. */
    untilEnded: async (number: number): Promise<RevisionJson> => {
      for (;;) {
        const stack = await read();
        if (stack.Revision.Number === number) show(stack);
        if (stack.Revision.Number !== number || stack.Revision.State !== "deploying")
          return stack.Revision;
        await explainStandstill();
      }
    },
    /** A revision that was deployed earlier may have lost tasks since. */
    untilReady: async (number: number): Promise<void> => {
      const endMs = performance.now() + UNHEALTHY_STACK_WAIT_MS;
      for (let stack = last ?? (await read()); ; stack = await read()) {
        if (stack.Revision.Number !== number) return;
        show(stack);
        const late = stack.Services.filter(({ State }) => State !== "ready");
        if (late.length === 0) return;
        if (performance.now() < endMs) continue;
        const names = late.map(({ Name }) => Name).join(", ");
        throw new Error(
          `${name} is deployed, but not healthy: ${names}. See \`swarm-node explain stack ${name}\`.`,
        );
      }
    },
  };
}

async function printFailure(
  client: Client,
  { Service: service, Message: message, TaskID: taskId }: RevisionFailureJson,
  io: CliIo,
): Promise<void> {
  io.err(`${service} failed: ${oneLine(useCliTerms(message))}\n`);
  if (taskId === undefined) return;
  const lines: string[] = [];
  const signal = AbortSignal.timeout(DEPLOY_READ_TIMEOUT_MS);
  try {
    for await (const { text } of client.tasks.logs(taskId, { tail: FAILURE_LOG_LINES, signal }))
      lines.push(`  | ${oneLine(text)}\n`);
  } catch (error) {
    io.err(`Its output cannot be read: ${useCliTerms(messageOf(error))}\n`);
  }
  if (lines.length > 0) io.err(`Its last lines:\n${lines.join("")}`);
}
