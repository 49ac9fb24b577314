import { COPY_ENTRIES_MAX } from "./limits.ts";
import { type CopySummary, Manifest, type ManifestChange } from "./manifest.ts";
import type { CopyHeader, CopyRecord } from "./records.ts";
import { indexIdOf, type StoreIndex } from "./store-index.ts";

/** The copy that an incremental copy changes. */
export interface BaseCopy {
  readonly summary: CopySummary;
  readonly index: StoreIndex;
}

/** A new copy, and how it differs from its base. */
export interface UpdatedManifest {
  readonly summary: CopySummary;
  /** The affected part of the base's manifest, and what becomes of that part. */
  readonly earlier: Manifest;
  readonly later: Manifest;
  /** The records of the new manifest, after its summary. */
  readonly records: Iterable<object>;
}

/** Collects the entries and files of an incoming copy. Its cost follows their number. */
export class ManifestUpdate {
  readonly #head: CopyHeader;
  readonly #base: BaseCopy | undefined;
  /** The last change of each path, and of each data file. */
  readonly #changes = new Map<string | number, ManifestChange>();

  constructor(head: CopyHeader, base: BaseCopy | undefined) {
    this.#head = head;
    this.#base = base;
  }

  /** @throws Error if the copy has more changes than a sender of ours can make. */
  add(change: CopyRecord): void {
    if (change.type === "file") this.#changes.set(change.file, change);
    if (change.type === "entry") this.#changes.set(change.path, change);
    if (this.#changes.size > 4 * COPY_ENTRIES_MAX) throw new Error("the copy has too many files");
  }

  finish(
    { isWhole }: Pick<CopySummary, "isWhole">,
    { holdsUpgrade }: { readonly holdsUpgrade?: boolean | undefined },
  ): UpdatedManifest {
    const base = this.#base;
    const isPartial = base !== undefined && holdsUpgrade !== true;
    let earlier = base?.index.partFor(this.#changes.values()) ?? new Manifest();
    let later = this.#appliedTo(earlier);
    let rest = base && summaryWithout(base.summary, earlier);
    if (base !== undefined && (!isPartial || hasLostLatestTime(base.summary, earlier, later))) {
      earlier = base.index.all(base.summary);
      [later, rest] = [this.#appliedTo(earlier), undefined];
    }

    const totals = later.totals();
    const changedAtMs = { ...totals.changedAtMs };
    for (const { name } of this.#head.volumes) {
      const restMs = rest?.changedAtMs?.[name];
      if (restMs !== undefined) changedAtMs[name] = Math.max(restMs, changedAtMs[name] ?? 0);
    }
    const summary: CopySummary = {
      ...this.#head,
      isWhole,
      files: totals.files + (rest?.files ?? 0),
      bytes: totals.bytes + (rest?.bytes ?? 0),
      changedAtMs,
      ...(isPartial && { isPartial }),
      ...(isPartial && this.#changes.size === 0 && { sameAs: indexIdOf(base.summary) }),
    };
    if (summary.files > COPY_ENTRIES_MAX) throw new Error("the copy has too many files");
    const records = isPartial ? this.#partialRecords(earlier, later) : later.records();
    return { summary, earlier, later, records };
  }

  #appliedTo(earlier: Manifest): Manifest {
    const later = earlier.clone();
    for (const change of this.#changes.values()) later.apply(change);
    later.forgetUnusedContents();
    return later;
  }

  *#partialRecords(earlier: Manifest, later: Manifest): Generator<object> {
    for (const change of this.#changes.values()) {
      if (change.type === "entry" || later.files.has(change.file)) yield change;
    }
    for (const file of earlier.files.keys()) {
      if (!later.files.has(file)) yield { type: "unused", file };
    }
    yield { type: "end-of-changes" };
  }
}

function summaryWithout(summary: CopySummary, part: Manifest): CopySummary {
  const { files, bytes } = part.totals();
  return { ...summary, files: summary.files - files, bytes: summary.bytes - bytes };
}

/** Whether only the whole manifest can tell the latest modification time of some volume. */
function hasLostLatestTime(base: CopySummary, earlier: Manifest, later: Manifest): boolean {
  const [before, after] = [earlier.totals().changedAtMs, later.totals().changedAtMs];
  return base.volumes.some(({ name }) => {
    // Absent in data from before 0.12.0.
    const latestMs = base.changedAtMs?.[name];
    return latestMs === undefined || (before[name] === latestMs && (after[name] ?? 0) < latestMs);
  });
}
