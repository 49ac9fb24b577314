// Warnings about the copies that `volume move` and `volume release` abandon.
import type { Client, PinnedVolumeJson, VolumeCopyJson } from "@waggle/client";
import { ago } from "../../io/output.ts";
import { nodeText } from "./volume-table.ts";

/** The tolerance for modification times: copying through an Engine keeps only whole seconds. */
const SAME_CHANGE_MS = 1_000;

/** How a move treats the copy that its target has. */
interface Move {
  readonly name: string;
  readonly targetId: string;
  readonly replace: boolean;
}

/**
 * The volumes with their copies, as the nodes report them now. Empty after an error, which the
 * command itself then reports.
 */
export function measureCopies({ volumes }: Pick<Client, "volumes">): Promise<PinnedVolumeJson[]> {
  return volumes.list({ all: true, size: true }).catch(() => []);
}

/**
 * One warning for each newer copy that a move with `--replace` deletes, or that one with
 * `--no-copy` leaves unused.
 */
export function newerDataWarnings(
  volumes: readonly PinnedVolumeJson[],
  { name, targetId, replace }: Move,
): string[] {
  const group = volumes.find(({ Name }) => Name === name)?.Group;
  const moving = volumes.filter(
    ({ Name, Group }) => Name === name || (replace && group !== undefined && Group === group),
  );
  return moving.flatMap(({ Name, Node: home, Copies: copies = [] }) => {
    const onTarget = copies.find(({ Node }) => Node.ID === targetId);
    const kept = replace ? copies.find(({ Node }) => Node.ID === home?.ID) : onTarget;
    if (kept === undefined || onTarget === undefined) return [];
    const fate = replace ? "is deleted" : "stays, but no task uses it";
    return (replace ? [onTarget] : copies)
      .filter((copy) => isNewer(copy, kept))
      .map(
        (newer) =>
          `this gives up the newer data of volume ${Name}. The copy on ${copyText(newer)} ${fate}. The tasks get the copy of ${copyText(kept)}.`,
      );
  });
}

/** What `volume release` prints. */
export function releaseText(name: string, volumes: readonly PinnedVolumeJson[]): string {
  const { Copies: copies = [] } = volumes.find(({ Name }) => Name === name) ?? {};
  const released = `Volume ${name} is released. No data were deleted: a task finds what its node has under this name.\n`;
  if (copies.length === 0) return released;
  const lines = copies.map((copy) => {
    const isNewest =
      copies.length > 1 && copies.every((other) => other === copy || isNewer(copy, other));
    return `A copy stays on ${copyText(copy)}${isNewest ? ". It is the newest" : ""}.\n`;
  });
  return `${released}${lines.join("")}A task that starts on a node without a copy has none of this data.\n`;
}

function isNewer(copy: VolumeCopyJson, other: VolumeCopyJson): boolean {
  if (copy.Empty === true || copy.ChangedAt === undefined) return false;
  if (other.Empty === true) return true;
  return (
    other.ChangedAt !== undefined &&
    Date.parse(copy.ChangedAt) >= Date.parse(other.ChangedAt) + SAME_CHANGE_MS
  );
}

/** `node b (last changed 2 minutes ago)` */
function copyText({ Node: node, Empty: isEmpty, ChangedAt: changedAt }: VolumeCopyJson): string {
  const change = changedAt === undefined ? "last change unknown" : `last changed ${ago(changedAt)}`;
  return `node ${nodeText(node)} (${isEmpty === true ? "empty" : change})`;
}
