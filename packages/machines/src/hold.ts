// Decides which machines hold an update, and which can roll it back.
import type { NodeJson } from "@waggle/client";
import { quote } from "@waggle/client/internal";
import { MachineError } from "./errors.ts";
import { markedValues } from "./install/machine-facts.ts";
import type { RemoteShell } from "./install/remote-shell.ts";
import {
  HOLD_FILE,
  type HoldChange,
  LINE_MARK,
  parseHold,
  type UpgradeHold,
} from "./setup-messages.ts";
import { requireSupportedHolds } from "./supported-releases.ts";
import { nameOf } from "./swarm/inventory.ts";
import { isManager } from "./swarm/roles.ts";

/** The releases on a machine. */
export interface Installed {
  /** The last release that `machine add` or `machine update` started successfully. */
  readonly current: string | undefined;
  /** Absent unless the machine has both the record and the files of that release. */
  readonly hold: UpgradeHold | undefined;
}

type Machine = Installed & { readonly node: NodeJson };
type Planned<T> = T & { readonly holdChange: HoldChange | undefined };

interface HoldOptions {
  readonly release: { readonly name: string };
  readonly hold?: boolean | undefined;
  readonly finalize?: boolean | undefined;
}

/** Reads the machine's files, so it also works while the node is down. */
export async function readInstalled(login: RemoteShell): Promise<Installed> {
  const output = await login.run(String.raw`cd ${quote(login.prefix)} 2>/dev/null || exit 0
say() { printf '\n${LINE_MARK}%s %s\n' "$1" "$2"; }
say launcher "$(grep -s '^exec ' bin/swarm-node)"
say hold "$(cat lib/waggle/${HOLD_FILE} 2>/dev/null)"
for main in lib/waggle/releases/*/bundle/main.js; do say kept "$main"; done`);
  const releaseIn = (text = "") => /\/releases\/([^/]+)\/bundle\/main\.js/.exec(text)?.[1];
  const hold = parseHold(markedValues(output, "hold")[0] ?? "");
  const isKept = markedValues(output, "kept").some((path) => releaseIn(path) === hold?.release);
  return {
    current: releaseIn(markedValues(output, "launcher")[0]),
    hold: isKept ? hold : undefined,
  };
}

/**
 * Decides the hold of each machine in an update. One held machine makes the update a held one, so
 * that resuming it without `--hold` does not end the hold.
 * @throws MachineError `not-held`, `invalid-argument`, `release-too-old`
 */
export function planHoldChanges<T extends Machine>(
  machines: readonly T[],
  stateVersion: number,
  { release, hold: wantsHold = false, finalize = false }: HoldOptions,
): Planned<T>[] {
  const isValid = ({ hold }: Machine): boolean =>
    hold !== undefined && hold.stateVersion >= stateVersion;
  requireSupportedHolds(machines.filter(isValid).flatMap(({ hold }) => hold ?? []));
  if (finalize) {
    const others = machines.filter(({ current }) => current !== release.name);
    if (others.length === 0) {
      return machines.map((each) => ({ ...each, holdChange: { type: "finalize" } }));
    }
    throw new MachineError(
      "invalid-argument",
      `these machines do not run your release, ${release.name}: ${namesOf(others)}. Nothing was changed. Run \`swarm-node machine update --hold\` first.`,
    );
  }
  const isHeld = wantsHold || machines.some(isValid);
  const holdOf = (machine: Machine): UpgradeHold | undefined => {
    const { node, current } = machine;
    if (isValid(machine)) return machine.hold;
    if (!isHeld || current === undefined || current === release.name) return undefined;
    return { release: current, nodeId: node.ID, wasManager: isManager(node), stateVersion };
  };
  if (wantsHold && !machines.some(holdOf)) {
    throw new MachineError(
      "not-held",
      `there is no earlier release to hold: the machines already run ${release.name}, or \`machine add\` did not install them. Nothing was changed. Use --hold when you install the next release.`,
    );
  }
  return machines.map((machine) => {
    const hold = holdOf(machine);
    if (hold !== undefined) return { ...machine, holdChange: { type: "hold", hold } };
    // A hold ends once the state version has risen past it.
    return { ...machine, holdChange: machine.hold && { type: "finalize" } };
  });
}

/**
 * Selects the machines to roll back. It leaves out those that run the earlier release already.
 * @throws MachineError `not-held`, `release-too-old`
 */
export function planRollback<T extends Machine>(
  machines: readonly T[],
  stateVersion: number,
): Planned<T>[] {
  const held = machines.flatMap((each) =>
    each.hold?.nodeId === each.node.ID ? { ...each, hold: each.hold } : [],
  );
  const refuse = (reason: string, advice: string): never => {
    throw new MachineError(
      "not-held",
      `cannot roll back: ${reason}. Nothing was changed. ${advice}`,
    );
  };
  const restore = "To return to an earlier release, restore a backup that it made.";
  if (held.length === 0) {
    refuse(
      "no update is held. The last one was made without --hold, finalized, or already rolled back",
      restore,
    );
  }
  if (held.some(({ hold }) => hold.stateVersion < stateVersion)) {
    refuse(
      `the swarm's state version has risen to ${stateVersion}, because no manager held it`,
      restore,
    );
  }
  requireSupportedHolds(held.map(({ hold }) => hold));
  const promoted = held.filter(({ node, hold }) => isManager(node) && !hold.wasManager);
  if (promoted.length > 0) {
    refuse(
      `these machines became managers after the update: ${namesOf(promoted)}`,
      "Demote them first.",
    );
  }
  const stuck = machines.filter(
    ({ node, current }) =>
      !held.some(({ hold }) => hold.nodeId === node.ID || hold.release === current),
  );
  if (stuck.length > 0) {
    const others = held.map(({ node }) => nameOf(node)).join(" ");
    refuse(
      `these machines hold no earlier release: ${namesOf(stuck)}`,
      `To roll back the others: \`swarm-node machine update --rollback ${others}\`.`,
    );
  }
  return held.map((each) => ({ ...each, holdChange: { type: "rollback", hold: each.hold } }));
}

function namesOf(machines: readonly Machine[]): string {
  return machines.map(({ node }) => nameOf(node)).join(", ");
}
