import type { PinnedVolumeJson } from "@waggle/client";
import { pathOfPin } from "@waggle/swarm-state/internal";
import {
  type RestoreChoice,
  choicesOf,
  copyText,
  nodeReportProblem,
  nameOf,
} from "./restore-choices.ts";

/** What a restore has done with a volume. */
export interface VolumeOutcome {
  readonly Name: string;
  /**
   * - `waiting`: no task starts with it until a user has chosen its data, or has removed the cause.
   * - `missing`: it lacks its data, and is not in the backup.
   * - `unused`: a node has it, but the state has no pin for it.
   */
  readonly State: "restored" | "intact" | "kept" | "waiting" | "missing" | "unused";
  readonly Detail: string;
  /** The user's options. Only set for a waiting volume. */
  readonly Choices?: readonly RestoreChoice[] | undefined;
}

export type Outcome = Omit<VolumeOutcome, "Name">;

/** Whether the volume's machine is lost, or its node no longer has it. */
export function lacksData(volume: PinnedVolumeJson): boolean {
  const { AwaitsBackup: awaited, Node: node, Copies: copies } = volume;
  if (awaited !== undefined || node?.State === "removed") return true;
  const hasReported = ["active", "pause", "drain"].includes(node?.State ?? "");
  const mustHaveCopy = hasReported && volume.New !== true && volume.Move === undefined;
  return mustHaveCopy && copies.every(({ Node }) => Node.ID !== node?.ID);
}

/** The outcome of a volume that gets no data from the backup. */
export function outcomeWithoutBackup(volume: PinnedVolumeJson): Outcome {
  const { Name: name, Node: node, Copies: copies, Blocked: isBlocked } = volume;
  const newer = copies.filter(({ MayBeNewer }) => MayBeNewer === true);
  if (isBlocked === true) {
    const problem = nodeReportProblem(newer, volume.SilentNodes);
    if (problem !== undefined || !lacksData(volume)) {
      const detail = problem ?? volume.Failure ?? "the managers have not confirmed its data yet";
      return { State: "waiting", Detail: detail, Choices: choicesOf(volume) };
    }
  }
  if (node === undefined) {
    return {
      State: "unused",
      Detail: `it has no pin. The nodes have ${copies.map(copyText).join("; ") || "no copy"}`,
    };
  }
  if (lacksData(volume)) {
    const detail = `not in the backup. Its tasks start without the data after \`swarm-node volume release ${name}\``;
    return { State: "missing", Detail: detail, Choices: choicesOf(volume) };
  }
  const unused = newer.map((copy) => `. Newer, and not used: ${copyText(copy)}`).join("");
  return { State: "kept", Detail: `node ${nameOf(node)} keeps its own data${unused}` };
}

/**
 * The outcomes of the volumes that are not in the backup. Host paths are listed only if their data
 * is lost.
 */
export function outcomesOfOthers(volumes: readonly PinnedVolumeJson[]): VolumeOutcome[] {
  const isWorthALine = (volume: PinnedVolumeJson): boolean => {
    if (pathOfPin(volume.Name) !== undefined) return lacksData(volume);
    const hasFiles = volume.Copies.some(({ Empty }) => Empty !== true);
    return volume.Node !== undefined || volume.Blocked === true || hasFiles;
  };
  return volumes
    .filter(isWorthALine)
    .map((volume) => ({ Name: volume.Name, ...outcomeWithoutBackup(volume) }));
}
