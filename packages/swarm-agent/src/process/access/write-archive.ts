import { pipeline } from "node:stream/promises";
import type { Header } from "tar-stream";
import { TaskAccessError } from "@waggle/swarm-state";
import { textOf } from "../../errors.ts";
import { ARCHIVE_PATHS_CHARS_MAX, ARCHIVE_PATH_CHARS_MAX } from "../limits.ts";
import { quote, type Shell } from "../shell.ts";
import { END_OF_ARCHIVE, tarEntries } from "./tar-entries.ts";
import { absolutePath, notFound, startTar, type TaskView, withShell } from "./task-view.ts";

const COPIED_TYPES: readonly string[] = ["file", "contiguous-file", "directory", "symlink", "link"];

/**
 * Unpacks an archive into a folder of a task. The system's `tar` writes the files, as the task's
 * user. It gets only entries that were checked and encoded here.
 * @throws TaskAccessError
 */
export function writeArchive(
  view: TaskView,
  path: string,
  archive: AsyncIterable<Uint8Array>,
): Promise<void> {
  const folder = absolutePath(path);
  return withShell(view, async (shell) => {
    await enterFolder(shell, folder);
    const destination = new Destination(shell);
    let refusal: unknown;
    async function* checked(): AsyncGenerator<Uint8Array> {
      try {
        for await (const entry of tarEntries(archive)) {
          const changes = await destination.admit(entry.header);
          if (changes === undefined) entry.skip();
          else yield* entry.encode(changes);
        }
        yield END_OF_ARCHIVE;
      } catch (error) {
        refusal = error;
      }
    }
    const tar = await startTar(view, folder, ["-x", "-p", "--no-same-owner", "-f", "-"]);
    // If `tar` stops reading, its own error says why.
    await pipeline(checked(), tar.stdin).catch(() => undefined);
    const failure = await tar.ended;
    const cause = refusal ?? failure;
    if (cause === undefined) return;
    const message = `${textOf(cause)}; a part of the archive may have been copied`;
    throw new TaskAccessError(cause === failure ? "failed" : "invalid-argument", message, {
      cause,
    });
  });
}

async function enterFolder(shell: Shell, folder: string): Promise<void> {
  const quoted = quote(folder);
  const problem = await shell.run(
    `if [ ! -e ${quoted} ]; then printf missing; elif [ ! -d ${quoted} ]; then printf file; else cd -P ${quoted} 2>/dev/null || printf missing; fi`,
  );
  if (problem === "missing") throw notFound(folder);
  if (problem === "") return;
  throw new TaskAccessError("invalid-argument", `extraction point ${folder} is not a directory`, {
    reason: "not-a-directory",
  });
}

/** `new-folder`: the archive creates it. So it has no entries that the archive does not know. */
type Kind = "none" | "file" | "link" | "folder" | "new-folder";

/**
 * Knows the folders and links below the destination, both those that existed and those of the
 * archive.
 */
class Destination {
  /** Its working directory is the destination. */
  readonly #shell: Shell;
  readonly #kinds = new Map<string, Kind>([["", "folder"]]);
  #chars = 0;

  constructor(shell: Shell) {
    this.#shell = shell;
  }

  /**
   * Returns the entry's clean names, or `undefined` if there is nothing to write.
   * @throws Error if it is refused.
   */
  async admit({ type, name, linkname }: Header): Promise<Partial<Header> | undefined> {
    if (!COPIED_TYPES.includes(type)) throw refused(name, "is not a file, folder or link");
    const { path, kind } = await this.#find(name);
    if (type === "directory") {
      // Folders of the node keep their mode and owner.
      if (kind === "folder") return undefined;
      this.#enter(name, path, kind);
      return { name: `${path}/` };
    }
    if (kind === "folder" || kind === "new-folder") throw refused(name, "would replace a folder");
    if (type !== "link" && type !== "symlink") return { name: path };
    if (typeof linkname !== "string" || linkname === "") throw refused(name, "links to nothing");
    // A hard link to a symbolic link is a symbolic link too.
    this.#remember(path, "link");
    return { name: path, linkname: type === "link" ? (await this.#find(linkname)).path : linkname };
  }

  /** Checks that only folders lead to `name`. */
  async #find(name: string): Promise<{ path: string; kind: Kind }> {
    const parts = name.split("/").filter((part) => part !== "" && part !== ".");
    if (name.length > ARCHIVE_PATH_CHARS_MAX) {
      throw refused(name.slice(0, 80), "has too long a name");
    }
    if (parts.includes("..")) throw refused(name, 'has ".." in its name');
    let path = "";
    let kind: Kind = "folder";
    for (const part of parts) {
      const isInNewFolder: boolean = this.#enter(name, path, kind) === "new-folder";
      path = path === "" ? part : `${path}/${part}`;
      kind = this.#kinds.get(path) ?? (isInNewFolder ? "none" : await this.#probeKind(path));
    }
    return { path, kind };
  }

  /** Checks that `path` can be traversed as a folder. */
  #enter(name: string, path: string, kind: Kind): Kind {
    if (kind === "link") throw refused(name, `would be written through the link "${path}"`);
    if (kind === "file") throw refused(name, `needs a folder, but "${path}" is a file`);
    const result = kind === "none" ? "new-folder" : kind;
    this.#remember(path, result);
    return result;
  }

  async #probeKind(path: string): Promise<Kind> {
    const quoted = quote(`./${path}`);
    const line = `if [ -L ${quoted} ]; then printf link; elif [ -d ${quoted} ]; then printf folder; elif [ -e ${quoted} ]; then printf file; else printf none; fi`;
    return (await this.#shell.run(line)) as Kind;
  }

  #remember(path: string, kind: Kind): void {
    if (!this.#kinds.has(path)) this.#chars += path.length;
    if (this.#chars > ARCHIVE_PATHS_CHARS_MAX) {
      throw new Error("the archive has too many folders and links: copy it in parts");
    }
    this.#kinds.set(path, kind);
  }
}

function refused(name: string, reason: string): Error {
  return new Error(`the entry "${name}" of the archive ${reason}`);
}
