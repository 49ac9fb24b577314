import type { DiskSpace, NodeCondition, NodeDisk } from "@waggle/swarm-state";
import {
  SPACE_CHECKS_MISSED_MAX,
  SPACE_COUNTED_BYTES_MAX,
  SPACE_NAME_LENGTH_MAX,
} from "./limits.ts";

/** The low-space warning clears when free space reaches this multiple of the warning threshold. */
const SPACE_LOW_UNTIL = 1.25;
/**
 * A disk counts as full below this multiple of the warning threshold. Large writes fail before the
 * last byte is used.
 */
const SPACE_FULL_BELOW = 0.05;
/** A disk stops counting as full at this multiple of the warning threshold. */
const SPACE_FULL_UNTIL = 0.25;

const ADVICE = "`swarm-node df` shows what uses the disk space, and how to free it";

interface DiskProblem {
  readonly level: "low" | "full" | "silent" | "read-only";
  /**
   * The message. It contains no measurements, because each change of text is a write to the
   * replicated state.
   */
  readonly text: string;
}

const SILENT: DiskProblem = {
  level: "silent",
  text: "does not answer: check its device or its server",
};

const READ_ONLY: DiskProblem = {
  level: "read-only",
  text: "is read-only: look for errors with `dmesg`, repair it, and mount it for writing. If tasks only read it, add `:ro` to their mounts",
};

/** Free space that a cache leaves on any disk. */
const CACHE_RESERVE_BYTES = 1_000_000_000;

/**
 * The free bytes that a cache may take without causing or prolonging a low-space warning.
 * @param percent The free share of a disk below which it is nearly full.
 */
export function spareBytesOf(
  space: Pick<DiskSpace, "freeBytes" | "totalBytes">,
  percent: number,
): number {
  const reserve = SPACE_LOW_UNTIL * warningBytesOf(space.totalBytes, percent);
  return space.freeBytes - Math.max(reserve, CACHE_RESERVE_BYTES);
}

function warningBytesOf(totalBytes: number, percent: number): number {
  return (percent / 100) * Math.min(totalBytes, SPACE_COUNTED_BYTES_MAX);
}

/** Converts disk measurements into conditions, with hysteresis to prevent flapping. */
export class SpaceConditions {
  readonly #percent: number;
  readonly #disks = new Map<string, { trouble: DiskProblem | undefined; missed: number }>();

  /** @param percent The free share of a disk below which it is nearly full. */
  constructor(percent: number) {
    this.#percent = percent;
  }

  update(disks: readonly NodeDisk[]): NodeCondition[] {
    const spaceByMount = new Map(
      disks.map(({ mountPoint, room: diskSpace }) => [mountPoint, diskSpace]),
    );
    const readOnly = new Set(
      disks.filter((disk) => disk.isReadOnly).map((disk) => disk.mountPoint),
    );
    for (const name of new Set([...this.#disks.keys(), ...spaceByMount.keys()])) {
      const { trouble, missed = 0 } = this.#disks.get(name) ?? {};
      const diskSpace = spaceByMount.get(name);
      if (readOnly.has(name)) this.#disks.set(name, { trouble: READ_ONLY, missed: 0 });
      else if (diskSpace !== undefined) {
        this.#disks.set(name, { trouble: this.#classify(diskSpace, trouble), missed: 0 });
      } else if (missed < SPACE_CHECKS_MISSED_MAX) {
        this.#disks.set(name, { trouble, missed: missed + 1 });
      } else if (spaceByMount.has(name)) this.#disks.set(name, { trouble: SILENT, missed: 0 });
      else this.#disks.delete(name);
    }
    return [...this.#disks].flatMap(([name, { trouble }]) =>
      trouble === undefined ? [] : conditionOf(name.slice(-SPACE_NAME_LENGTH_MAX), trouble),
    );
  }

  #classify(diskSpace: DiskSpace, before: DiskProblem | undefined): DiskProblem | undefined {
    const share = this.#percent / 100;
    const wantedBytes = warningBytesOf(diskSpace.totalBytes, this.#percent);
    const lacksBytes = (times: number): boolean => diskSpace.freeBytes < times * wantedBytes;
    const lacksInodes = (times: number): boolean =>
      diskSpace.freeInodes < times * share * diskSpace.totalInodes;
    const full = before?.level === "full" ? SPACE_FULL_UNTIL : SPACE_FULL_BELOW;
    const low = before?.level === "low" || before?.level === "full" ? SPACE_LOW_UNTIL : 1;
    const trouble = (level: DiskProblem["level"], text: string): DiskProblem => ({
      level,
      text: `${text}. ${ADVICE}`,
    });

    if (lacksBytes(full)) {
      return trouble("full", "is full: programs that are not root have next to no space left");
    }
    if (lacksInodes(full)) {
      return trouble("full", "is full: it has next to no inodes left for new files");
    }
    const isLarge = diskSpace.totalBytes > SPACE_COUNTED_BYTES_MAX;
    const mark = isLarge ? `${Math.round(wantedBytes / 1e9)} GB` : `${this.#percent}%`;
    if (lacksBytes(low)) {
      return trouble("low", `is nearly full: its free space has fallen below ${mark}`);
    }
    if (lacksInodes(low)) {
      return trouble(
        "low",
        `is nearly full: its free inodes, of which each file needs one, have fallen below ${this.#percent}%`,
      );
    }
    return undefined;
  }
}

/**
 * Builds a disk's condition. Its subject includes the level, so that a full disk triggers another
 * alert after the warning.
 */
function conditionOf(mountPoint: string, { level, text }: DiskProblem): NodeCondition {
  return {
    kind: "space",
    subject: `${level}:${mountPoint}`,
    message: `the disk at ${mountPoint} ${text}`,
  };
}
