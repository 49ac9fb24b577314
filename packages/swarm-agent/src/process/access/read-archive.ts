import { basename, dirname } from "node:path";
import type { Header } from "tar-stream";
import { type PathStat, TaskAccessError } from "@waggle/swarm-state";
import { quote } from "../shell.ts";
import { END_OF_ARCHIVE, tarEntries, type TarEntry } from "./tar-entries.ts";
import { absolutePath, notFound, startTar, type TaskView, withShell } from "./task-view.ts";

/** The bits of Go's `FileMode`. */
const TYPE_BITS: Partial<Record<Header["type"], number>> = {
  directory: 2 ** 31,
  symlink: 2 ** 27,
  "block-device": 2 ** 26,
  fifo: 2 ** 25,
  "character-device": 2 ** 26 + 2 ** 21,
};

/** The path to pass to `tar`, and its name in the resulting archive. */
interface Source {
  readonly folder: string;
  /** `.` or `./NAME`. */
  readonly member: string;
  readonly name: string;
}

/**
 * Describes a file by its entry in an archive, which is the same on all systems.
 * @throws TaskAccessError
 */
export async function statPath(view: TaskView, path: string): Promise<PathStat> {
  const source = await findSource(view, path);
  for await (const { header } of readTarEntries(view, source, ["--no-recursion"])) {
    const { type, size, mode, mtime } = header;
    return {
      name: source.name,
      size,
      mode: (TYPE_BITS[type] ?? 0) + (mode & 0o777),
      modifiedAtMs: mtime.getTime(),
      linkTarget: type === "symlink" ? await followLink(view, path, header.linkname) : "",
    };
  }
  throw new TaskAccessError("invalid-argument", `${path} is a socket, which cannot be copied`);
}

/**
 * Streams a path as a tar archive. As in Docker, the names in the archive begin with the last part
 * of the path.
 * @throws TaskAccessError
 */
export async function* readArchive(view: TaskView, path: string): AsyncGenerator<Uint8Array> {
  const source = await findSource(view, path);
  const rename = (name: string): string => source.name + name.slice(source.member.length);
  for await (const entry of readTarEntries(view, source, [])) {
    const { type, name, linkname } = entry.header;
    const link = type === "link" ? { linkname: rename(linkname) } : {};
    yield* entry.encode({ name: rename(name), ...link });
  }
  yield END_OF_ARCHIVE;
}

async function findSource(view: TaskView, given: string): Promise<Source> {
  const path = absolutePath(given);
  const quoted = quote(path);
  const kind = await withShell(view, (shell) =>
    shell.run(
      `if [ -L ${quoted} ]; then printf file; elif [ -d ${quoted} ]; then printf folder; elif [ -e ${quoted} ]; then printf file; fi`,
    ),
  );
  if (kind === "") throw notFound(given);
  const name = /^\.{0,2}$/.test(basename(path)) ? "." : basename(path);
  if (kind === "folder") return { folder: path, member: ".", name };
  return { folder: dirname(path), member: `./${name}`, name };
}

async function* readTarEntries(
  view: TaskView,
  { folder, member }: Source,
  options: readonly string[],
): AsyncGenerator<TarEntry> {
  const tar = await startTar(view, folder, ["-c", "-f", "-", ...options, member]);
  tar.stdin.destroy();
  async function* checked(): AsyncGenerator<Uint8Array> {
    yield* tar.stdout as AsyncIterable<Buffer>;
    const error = await tar.ended;
    if (error !== undefined) throw error;
  }
  try {
    yield* tarEntries(checked());
  } finally {
    tar.kill();
  }
}

/** Resolves a symlink. If it passes through a missing folder, returns its literal target. */
function followLink(view: TaskView, path: string, text: string): Promise<string> {
  return withShell(view, (shell) =>
    shell.run(quote("readlink", "-n", "-f", absolutePath(path))).catch(() => text),
  );
}
