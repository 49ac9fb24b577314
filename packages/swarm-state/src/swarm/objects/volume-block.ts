// The four blocks that `Volume.partialImportId` stores. Only this file knows their encoding.
import type { Volume } from "./volume.ts";

/** Why no task may start with the data of a volume. */
export type VolumeBlock =
  /**
   * An import or a restore has begun to overwrite the data. Below state version 10, this also
   * stands for `interrupted`.
   */
  | { readonly type: "overwritten"; readonly moveId: string }
  /** A swarm recovery has ended an operation, whose target node may have newer data. */
  | { readonly type: "interrupted"; readonly moveId: string; readonly newerNodeId: string }
  /** The data are in the backup that was made at `atMs`. */
  | { readonly type: "awaits-backup"; readonly atMs: number }
  /** The pin is from a recovered state, last written at `atMs`. The nodes must confirm it. */
  | { readonly type: "awaits-survey"; readonly atMs: number };

/** The volume's block, if it has one. */
export function blockOf(volume: Volume | undefined): VolumeBlock | undefined {
  const { partialImportId: id, newerNodeId } = volume ?? {};
  if (id === undefined) return undefined;
  if (newerNodeId !== undefined) return { type: "interrupted", moveId: id, newerNodeId };
  const [, prefix, digits] = /^(backup|survey)(\d+)$/.exec(id) ?? [];
  if (digits === undefined) return { type: "overwritten", moveId: id };
  return { type: prefix === "backup" ? "awaits-backup" : "awaits-survey", atMs: Number(digits) };
}

/** The volume with another block, or none. It drops the survey, which belongs to the former one. */
export function withBlock<T extends Partial<Volume>>(volume: T, block: VolumeBlock | undefined): T {
  const newerNodeId = block?.type === "interrupted" ? block.newerNodeId : undefined;
  return { ...volume, partialImportId: block && idOf(block), newerNodeId, survey: undefined };
}

/** A time is stored in the format of an object ID, so that every state version accepts it. */
function idOf(block: VolumeBlock): string {
  const digitsOf = (atMs: number): string => String(Math.floor(atMs)).padStart(19, "0");
  switch (block.type) {
    case "overwritten":
    case "interrupted":
      return block.moveId;
    case "awaits-backup":
      return `backup${digitsOf(block.atMs)}`;
    case "awaits-survey":
      return `survey${digitsOf(block.atMs)}`;
  }
}
