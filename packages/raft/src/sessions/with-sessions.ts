import type { AppliedEntry, StateMachine } from "../state-machine.ts";
import { GuardedMachine } from "../guards/machine.ts";
import { RaftSessionError, type RaftSessionErrorCode } from "./errors.ts";
import { decodeEnvelope, type Envelope } from "./envelope.ts";
import { RESULTS_PER_SESSION_MAX_DEFAULT, SESSIONS_MAX_DEFAULT } from "./limits.ts";
import { SessionTable } from "./session-table.ts";
import { joinTable, splitTable } from "./table-format.ts";

/** Limits for sessions. Use the same values on every member, and never change them. */
export interface SessionOptions {
  /** Default 4 096. */
  readonly sessionsMax?: number | undefined;
  /** Default 256. */
  readonly resultsPerSessionMax?: number | undefined;
}

/** An entry for the inner state machine, and its position in the batch. */
interface Step {
  readonly at: number;
  readonly entry: AppliedEntry;
  readonly envelope: Envelope | undefined;
}

/**
 * Adds client sessions to a state machine (Raft thesis, 6.3): a command that a client proposes
 * again after an unknown outcome is applied once, and the client gets the first result. With this
 * wrapper, every proposal must be a session command (see {@link openSession}) or a
 * {@link plainEntry}.
 *
 * Results of commands are part of the replicated state, so they are converted to JSON; values that
 * JSON cannot represent become null. Keep them small, because each is stored until the client has
 * it. Results of plain entries are not converted. Snapshots start with the session table. Add the
 * wrapper before the group's first entry: older snapshots have no table.
 */
export function withSessions(inner: StateMachine, options: SessionOptions = {}): StateMachine {
  // Guard the inner machine too: the node's own guard sees only this wrapper, which would hide
  // missing results or an empty snapshot.
  const guarded = new GuardedMachine(inner);
  const table = new SessionTable({
    sessionsMax: options.sessionsMax ?? SESSIONS_MAX_DEFAULT,
    resultsPerSessionMax: options.resultsPerSessionMax ?? RESULTS_PER_SESSION_MAX_DEFAULT,
  });
  return {
    apply: (entries) => applyAll(guarded, table, entries),
    snapshot: () => joinTable(table.save(), guarded.snapshot()),
    releasedBytes: () => guarded.releasedBytes(),
    fingerprint: () => guarded.fingerprint(),
    formats: () => guarded.formats(),
    stateHash: guarded.stateHash,
    restore: async (index, chunks) => {
      const { saved, rest } = await splitTable(chunks);
      await guarded.restore(index, rest);
      table.load(saved);
    },
  };
}

/**
 * Checks each command and applies the accepted ones in one batch. If a command occurs twice in a
 * batch, the batch is split before the second one, because it needs the result of the first.
 */
async function applyAll(
  inner: StateMachine,
  table: SessionTable,
  entries: readonly AppliedEntry[],
): Promise<readonly unknown[]> {
  const results: unknown[] = [];
  let batch: Step[] = [];
  const waiting = new Set<string>();
  const flush = async (): Promise<void> => {
    if (batch.length === 0) return;
    const applied = await inner.apply(batch.map(({ entry }) => entry));
    for (const [position, { at, envelope }] of batch.entries()) {
      results[at] = applied[position];
      if (envelope?.type !== "command") continue;
      const result = jsonOf(applied[position]);
      table.storeResult(envelope, result);
      results[at] = JSON.parse(result);
    }
    batch = [];
    waiting.clear();
  };
  for (const [at, { index, data }] of entries.entries()) {
    const envelope = decodeEnvelope(data);
    if (envelope?.type === "command" && waiting.has(nameOf(envelope))) await flush();
    const outcome = processEnvelope(table, { index, envelope });
    if (outcome.type === "done") results[at] = outcome.result;
    else {
      batch.push({ at, entry: { index, data: outcome.data }, envelope });
      if (envelope?.type === "command") waiting.add(nameOf(envelope));
    }
  }
  await flush();
  return results;
}

type EnvelopeOutcome =
  | { readonly type: "done"; readonly result: unknown }
  | { readonly type: "hand on"; readonly data: Uint8Array };

function processEnvelope(
  table: SessionTable,
  { index, envelope }: { readonly index: number; readonly envelope: Envelope | undefined },
): EnvelopeOutcome {
  switch (envelope?.type) {
    case undefined:
      return { type: "done", result: refusal("malformed") };
    case "plain":
      return { type: "hand on", data: envelope.data };
    case "open":
      table.open(index);
      return { type: "done", result: index };
    case "end":
      table.end(envelope.session);
      return { type: "done", result: undefined };
    case "command": {
      const decision = table.admit(envelope);
      if (decision.type === "apply") return { type: "hand on", data: envelope.data };
      const isAnswer = decision.type === "answer";
      const result: unknown = isAnswer ? JSON.parse(decision.result) : refusal(decision.code);
      return { type: "done", result };
    }
  }
}

function nameOf({ session, sequence }: Envelope & { readonly type: "command" }): string {
  return `${session}.${sequence}`;
}

// Serializes a result. It must not throw for a value that JSON cannot represent, which would stop
// every member, even after a restart.
function jsonOf(result: unknown): string {
  try {
    // Inside an array, undefined becomes null.
    return JSON.stringify([result]).slice(1, -1);
  } catch {
    return "null";
  }
}

const messages: Readonly<Record<RaftSessionErrorCode, string>> = {
  "session-expired": "the session does not exist or has ended",
  "result-discarded": "the client already confirmed the answer to this command",
  "session-full": "too many commands of the session have no answer yet",
  malformed: "the entry is not a session command; wrap plain data with plainEntry",
};

function refusal(code: RaftSessionErrorCode): RaftSessionError {
  return new RaftSessionError(code, messages[code]);
}
