import type { OpenAlert, Transaction } from "@waggle/swarm-state";
import { clusterOf } from "@waggle/swarm-state/internal";
import { isFailingOver } from "../../rules/failover.ts";
import { usableCopyOf } from "../../rules/standby.ts";
import { isNodeLost } from "../../rules/volume-advice.ts";
import { pluralize, durationText, abbreviateList } from "../../rules/format.ts";
import { timeText } from "../https/describe.ts";
import { isAbout, problemKeyOf } from "./coverage.ts";
import { ALERT_FINDINGS_MAX, ALERT_LINE_MAX, ALERT_LISTED_MAX, ALERT_TEXT_MAX } from "./limits.ts";
import { isServiceDown } from "./lost-nodes.ts";
import type { Problem } from "./problems.ts";
import type { AlertContext } from "./scanner.ts";

const FENCE = "```";

/** What one message reports. */
export interface AlertChanges {
  readonly began: readonly OpenAlert[];
  readonly ended: readonly OpenAlert[];
  /** All current problems. */
  readonly problems: readonly Problem[];
}

/**
 * The JSON that the webhook gets. All user-supplied text is in one code block, where chat services
 * format nothing.
 */
export function buildAlertBody(
  tx: Transaction,
  id: string,
  changes: AlertChanges,
  context: AlertContext,
): string {
  const { began, ended } = changes;
  const swarm = clusterOf(tx)?.id ?? "";
  const counts = [
    ...(began.length > 0 ? [pluralize(began.length, "new problem")] : []),
    ...(ended.length > 0 ? [`${pluralize(ended.length, "problem")} ended`] : []),
  ];
  let text = `Waggle swarm ${swarm}, ${timeText(context.systemClock.now())}: ${counts.join(", ")}.\n${FENCE}`;
  for (const line of linesOf(tx, changes, context)) {
    const fits = text.length + line.length < ALERT_TEXT_MAX;
    text += `\n${fits ? sanitizeLine(line) : "… For the rest, run: swarm-node alert ls"}`;
    if (!fits) break;
  }
  text += `\n${FENCE}`;
  const entryOf = ({ key, subject, cause }: OpenAlert) => ({ key, subject, cause });
  const listed = (alerts: readonly OpenAlert[]) => alerts.slice(0, ALERT_LISTED_MAX).map(entryOf);
  const status = began.length > 0 ? "problem" : "ended";
  return JSON.stringify({ text, id, swarm, status, began: listed(began), ended: listed(ended) });
}

/** Yields the lines of a message. The most urgent lines come first, because the end may be cut. */
function* linesOf(
  tx: Transaction,
  changes: AlertChanges,
  context: AlertContext,
): Generator<string> {
  const { began, ended, problems } = changes;
  const nodeAlerts = began.filter(({ key }) => key.endsWith("/node-down"));
  const lostNodeIds = new Set(nodeAlerts.map(idOf));
  yield* namesLine("Nodes that are down", nodeAlerts.map(nameOf));
  yield* effectLines(tx, problems, lostNodeIds);
  yield* quorumLine(context);
  yield* failoverLines(tx, lostNodeIds);
  const ends = ended.map(({ subject, cause }) => `${subject} (${cause})`);
  yield* namesLine("Ended", ends);
  for (const alert of began) {
    const key = problemKeyOf(alert);
    const own = problems.filter((problem) => problem.key === key && isAbout(alert, problem));
    const distinct = new Map(own.map((problem) => [problem.finding.text, problem]));
    yield* [...distinct.values()].slice(0, ALERT_FINDINGS_MAX).flatMap(findingLines);
  }
}

/** Lists what the loss of these nodes affects. */
function effectLines(
  tx: Transaction,
  problems: readonly Problem[],
  lostNodeIds: ReadonlySet<string>,
): string[] {
  const caused = problems.filter(({ lostNodeId = "" }) => lostNodeIds.has(lostNodeId));
  const isDisarmed = ({ finding }: Problem): boolean => finding.cause === "auto-failover";
  const disarmed = caused
    .filter(isDisarmed)
    .flatMap(({ causeCodes = [] }) => causeCodes.flatMap((id) => tx.get("volume", id)?.name ?? []));
  const others = caused.filter((problem) => !isDisarmed(problem));
  const onePerKey = [...new Map(others.map((problem) => [problem.key, problem])).values()];
  const down = new Set(onePerKey.filter((problem) => isServiceDown(tx, problem)).map(nameOf));
  const affected = onePerKey.map(nameOf).filter((name) => !down.has(name));
  return [
    ...namesLine("Services that are down", down),
    ...namesLine("Also affected", affected),
    ...namesLine("Automatic failover is not armed for", disarmed),
  ];
}

/** Describes the state of the quorum. Empty if all managers respond. */
function quorumLine(context: AlertContext): string[] {
  const voters = [...context.managers().values()].filter(({ learner }) => !learner);
  const answering = voters.filter(({ reachability }) => reachability === "reachable").length;
  if (answering === voters.length) return [];
  const quorum = Math.floor(voters.length / 2) + 1;
  return [`${answering} of ${voters.length} managers answer. The swarm needs ${quorum}.`];
}

function findingLines({ subject, finding: { cause, text, details, advice } }: Problem): string[] {
  // The failovers of a lost node have their own lines.
  const actions = advice.filter(
    (line) => cause !== "volume-pinned" || !line.includes(" failover "),
  );
  const notes = [details, actions].flatMap((lines) => lines.slice(0, ALERT_FINDINGS_MAX));
  return [`${subject}: ${text}`, ...notes.map((note) => `  ${note}`)]
    .map(withoutPasswords)
    .map((line) => (line.length > ALERT_LINE_MAX ? `${line.slice(0, ALERT_LINE_MAX)}…` : line));
}

/** Yields the suggested failover commands. Each command begins its line, so it is easy to copy. */
function* failoverLines(tx: Transaction, nodeIds: ReadonlySet<string>): Generator<string> {
  const namedStoreIds = new Set<string>();
  for (const nodeId of nodeIds) {
    for (const volume of tx.listBy("volume", "node", nodeId)) {
      const copy = isFailingOver(tx, volume) ? undefined : usableCopyOf(tx, volume);
      if (copy === undefined || isNodeLost(tx, copy.nodeId) || namedStoreIds.has(copy.storeId)) {
        continue;
      }
      if (namedStoreIds.size === 0) {
        yield "To start from a standby copy, and give up all later writes:";
      }
      // One failover takes all volumes of a copy.
      namedStoreIds.add(copy.storeId);
      const age = durationText(Math.round((tx.nowMs - copy.atMs) / 1_000) * 1_000);
      yield `swarm-node volume failover ${volume.name}  # copy: ${age} old`;
    }
  }
}

function namesLine(title: string, names: Iterable<string>): string[] {
  const all = [...new Set(names)];
  const line = `${title}: ${abbreviateList(all, ALERT_LISTED_MAX, (name) => name)}`;
  return all.length === 0 ? [] : [line.slice(0, ALERT_TEXT_MAX / 3)];
}

/** The id in a key `KIND/ID/TOPIC`. */
function idOf({ key }: Pick<OpenAlert, "key">): string {
  return key.split("/")[1] ?? "";
}

function nameOf({ subject }: Pick<OpenAlert, "subject">): string {
  return subject.replace(/^(?:node|service) /, "");
}

/** Redacts passwords. Task errors often quote a database URL. */
function withoutPasswords(line: string): string {
  return line.replace(/:\/\/[^\s/]*@/g, "://…@");
}

/**
 * Replaces what could end the code block, and what some chat services interpret even there:
 * `<!channel>`, `@all` and links. A command at the end of a line loses its quotes and its full
 * stop, so it can be copied.
 */
function sanitizeLine(line: string): string {
  return line
    .replace(/`([^`]*)`\.?$/, "$1")
    .replaceAll("`", '"')
    .replace(/[\p{C}\p{Zl}\p{Zp}]/gu, " ")
    .replaceAll("<", "‹")
    .replaceAll("@", "＠")
    .replaceAll("://", ":∕∕");
}
