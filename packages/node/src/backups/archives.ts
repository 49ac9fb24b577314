// Exports the volumes of one group for a backup.
import type { Client, ExportNoteJson } from "@waggle/client";
import { messageOf, NodeError } from "../base/errors.ts";

/** How a backup exports volumes. */
export interface ArchiveOptions {
  /** The volumes that may be read while containers write to them. */
  readonly asIs?: readonly string[] | undefined;
  readonly maxPauseMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Gets one line about the progress, or about what the backup lacks. */
  readonly say: (line: string) => void;
  /**
   * Allows a partial backup. The volumes in this map are left out, and each volume that fails
   * before its archive begins is added, with the reason.
   */
  readonly unreadable?: Map<string, string> | undefined;
  /**
   * For a partial backup: gets one line for each group whose volumes it has from different
   * instants. The line says what the backup lacks.
   */
  readonly onSplit?: ((line: string) => void) | undefined;
}

export interface VolumeArchive {
  readonly name: string;
  readonly archive: AsyncIterable<Uint8Array>;
  /** If the data come from a standby copy: the instant that it captures. */
  readonly copiedAtMs: number | undefined;
}

/** Volumes could not be read. */
export class VolumeBackupError extends NodeError {
  readonly volumes: readonly string[];
  readonly problem: string;

  constructor(volumes: readonly string[], reason: string, cause?: unknown) {
    const problem = reason.replace(/\.$/, "");
    const message = `cannot back up volume ${volumes.join(", ")}: ${problem}. The backup has failed. --exclude leaves a volume out.`;
    super("unavailable", message, { cause });
    this.volumes = volumes;
    this.problem = problem;
  }
}

/**
 * Yields the archives of a group, from one instant. Each must be consumed before the next.
 *
 * If that is not possible, a partial backup sets the likeliest causes aside until the rest can be
 * exported together, and then tries each of those alone.
 * @throws VolumeBackupError
 */
export async function* archivesOfGroup(
  client: Client,
  names: readonly string[],
  options: ArchiveOptions,
): AsyncGenerator<VolumeArchive> {
  const { unreadable, signal, say, onSplit } = options;
  const instants: (readonly string[])[] = [];
  /** Returns false if the export has failed before its first archive. */
  async function* attempt(some: readonly string[]): AsyncGenerator<VolumeArchive, boolean> {
    let hasBegun = false;
    try {
      for await (const archive of exportArchives(client, some, options)) {
        if (!hasBegun) instants.push(some);
        hasBegun = true;
        yield archive;
      }
      return true;
    } catch (error) {
      const canContinue = !hasBegun && unreadable !== undefined;
      if (!canContinue || !(error instanceof VolumeBackupError)) throw error;
      signal?.throwIfAborted();
      const [only, ...others] = some;
      if (only !== undefined && others.length === 0) unreadable.set(only, error.problem);
      else say(`${some.join(", ")}: cannot be saved together: ${error.problem}`);
      return false;
    }
  }

  if ((yield* attempt(names)) || names.length === 1) return;
  const { broken, largestFirst: rest } = await rankSuspects(client, names, options);
  const aside = broken.length > 0 ? broken : rest.splice(0, 1);
  while (rest.length > 0 && !(yield* attempt(rest)) && rest.length > 1) {
    aside.push(...rest.splice(0, 1));
  }
  for (const name of aside) yield* attempt([name]);
  if (instants.length < 2) return;
  const parts = instants.map((some) => some.join(" with ")).join(", ");
  onSplit?.(
    `one instant for the volumes ${parts}: they could not be copied together, so their data may not match`,
  );
}

/**
 * Tells the volumes that are broken by themselves from the others. Among those, the largest is the
 * likeliest to need too much space, or too long a pause. This pauses no container.
 */
async function rankSuspects(
  client: Client,
  names: readonly string[],
  { signal }: ArchiveOptions,
): Promise<{ readonly broken: string[]; readonly largestFirst: string[] }> {
  const broken: string[] = [];
  for (const name of names) if (!(await canBeCopied(client, name, signal))) broken.push(name);
  const sizes = new Map<string, number | undefined>();
  for (const { Name, Node, Copies } of await client.volumes.list({ size: true, signal })) {
    sizes.set(Name, Copies.find((copy) => copy.Node.ID === Node?.ID)?.Bytes);
  }
  // A node gives no size if counting takes long.
  const sizeOf = (name: string): number => sizes.get(name) ?? Number.MAX_SAFE_INTEGER;
  const others = names.filter((name) => !broken.includes(name));
  return { broken, largestFirst: others.sort((a, b) => sizeOf(b) - sizeOf(a)) };
}

/** Whether the volume's node begins to read its files, without the help of the Docker Engine. */
async function canBeCopied(
  { volumes }: Client,
  name: string,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  try {
    for await (const part of volumes.exportTogether([name], { asIs: true, signal })) {
      if (!(part instanceof Uint8Array) && part.Name === name) return part.Warning === undefined;
    }
    return true;
  } catch {
    signal?.throwIfAborted();
    return false;
  }
}

/** Yields the archives of one export. An error within an archive names only its volume. */
async function* exportArchives(
  client: Client,
  names: readonly string[],
  { maxPauseMs, signal, say, asIs: accepted = [] }: ArchiveOptions,
): AsyncGenerator<VolumeArchive> {
  const asIs = names.every((name) => accepted.includes(name));
  const options = { maxPauseMs, asIs, signal, orFreshStandby: true };
  const stream = client.volumes.exportTogether(names, options)[Symbol.asyncIterator]();
  let note: ExportNoteJson | undefined;
  async function* untilNextVolume(current: readonly string[]): AsyncGenerator<Uint8Array> {
    for (note = undefined; note === undefined;) {
      const next = await stream.next().catch((cause: unknown) => {
        throw new VolumeBackupError(current, messageOf(cause), cause);
      });
      if (next.done === true) return;
      if (next.value instanceof Uint8Array) yield next.value;
      else if (next.value.Name !== undefined) note = next.value;
      else say(`${current.join(", ")}: ${next.value.Progress}`);
    }
  }
  try {
    await untilNextVolume(names).next();
    while (note?.Name !== undefined) {
      const { Name: name, Consistent: isConsistent, Warning: warning, CopiedAt: copiedAt } = note;
      if (warning !== undefined) say(`Warning: ${warning}`);
      if (isConsistent !== true && !asIs) {
        throw new VolumeBackupError(
          names,
          `containers use it, and its node cannot make a consistent copy. --as-is ${name} takes the files as they are`,
        );
      }
      say(`${name}: saving${sourceText(note)}`);
      const copiedAtMs = copiedAt === undefined ? undefined : Date.parse(copiedAt);
      yield { name, archive: untilNextVolume([name]), copiedAtMs };
    }
  } finally {
    await stream.return?.();
  }
}

function sourceText({ Consistent: isConsistent, CopiedAt: copiedAt }: ExportNoteJson): string {
  if (copiedAt === undefined) return isConsistent === true ? "" : " the files as they are";
  return ` its standby copy of ${copiedAt}, because no node has space for a temporary copy`;
}
