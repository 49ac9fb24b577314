import type { FileSpecJson, FileTargetJson } from "@waggle/client";
import { nodeFileSystem } from "../file-system.ts";
import type { FileReference } from "../model/common.ts";
import type { FileObject, Project } from "../model/project.ts";
import { tryStat } from "./folders/paths.ts";
import { FILE_BYTES_END, FILE_NAME_LENGTH_MAX } from "./limits.ts";
import type { StackObject } from "./refusals.ts";
import type { Diagnostics } from "./diagnostics.ts";
import { STACK_LABEL, validName } from "./text.ts";

const PROGRAM = /^(?:#!|.ELF)/s;

/**
 * Advice for oversized files. Bundles and images are not encrypted, so they are not suggested for
 * secrets.
 */
const LARGE_FILE_ADVICE = {
  config: "Mount the folder of the file with `:ro`, or copy it into the image",
  secret: "Copy the file to the nodes, and mount its absolute path with `:ro`",
};

/** The kind of swarm object that stores a file. */
export type FileKind = "secret" | "config";

/** A secret or config in a task. */
export interface FileUse {
  readonly kind: FileKind;
  readonly name: string;
  readonly file: FileTargetJson;
}

/**
 * The secrets and configs that the tasks of a stack use. Those that only builds use never reach the
 * swarm.
 */
export class StackFiles {
  readonly #project: Project;
  readonly #root: Diagnostics;
  readonly #specs = {
    secret: new Map<string, FileSpecJson>(),
    config: new Map<string, FileSpecJson>(),
  };

  /** All secrets and configs, each with the place of its first use. */
  readonly parts: StackObject[] = [];

  constructor(project: Project, root: Diagnostics) {
    this.#project = project;
    this.#root = root;
  }

  all(kind: FileKind): FileSpecJson[] {
    return [...this.#specs[kind].values()];
  }

  /** Translates an item of a service's `secrets` or `configs`. `user` is that of the service. */
  async use(
    kind: FileKind,
    reference: FileReference,
    report: Diagnostics,
    user = "",
  ): Promise<FileUse> {
    const { source = "", target = source, uid = "0", gid = "0", mode } = reference;
    if (!/^\d+:\d+$/.test(`${uid}:${gid}`)) {
      report.refuse('write `uid` and `gid` as numbers in quotes, such as "1000"');
    }
    const object = this.#project.model[`${kind}s`]?.[source] ?? { name: source, external: true };
    const name =
      object.external === true
        ? object.name
        : await this.add(kind, object, this.#root.at(`${kind}s`, source));
    // The short form, as `docker stack deploy` writes it.
    const Name = kind === "secret" ? target.replace(/^\/run\/secrets\//, "") : target;
    const Mode =
      mode === undefined
        ? await this.#defaultMode(kind, { ...object, name }, isOwnerReader(reference, user), report)
        : Number.parseInt(mode, 8);
    return { kind, name, file: { Name, UID: uid, GID: gid, Mode } };
  }

  /**
   * Returns the default file mode. Compose mounts the file itself, with its mode. The owner's id
   * means nothing on a node, so all users may read the copy.
   */
  async #defaultMode(
    kind: FileKind,
    { name, file }: FileObject,
    isOwn: boolean | undefined,
    report: Diagnostics,
  ): Promise<number> {
    const { mode = 0o444 } = (file === undefined ? undefined : await tryStat(file)) ?? {};
    const content = atob(this.#specs[kind].get(name)?.Data ?? "");
    if ((mode & 0o044) === 0 && content.includes("OPENSSH PRIVATE KEY")) {
      // ssh refuses a key of its own user that others may read.
      if (isOwn === true) return 0o400;
      if (isOwn === undefined) {
        report.refuse(
          "is a key for ssh, whose mode depends on the user of the image. Add `mode: 0o400` for root, or `mode: 0o444` for another user",
        );
      }
    }
    // Some file systems show every file as executable.
    return (mode & 0o100) !== 0 && PROGRAM.test(content) ? 0o555 : 0o444;
  }

  /** Adds an object to the stack, and returns its name there. */
  async add(kind: FileKind, object: FileObject, report: Diagnostics): Promise<string> {
    const Name = validName(object.name, FILE_NAME_LENGTH_MAX);
    if (this.#specs[kind].has(Name)) return Name;
    const { template_driver: driver, labels } = object;
    if (driver !== undefined && driver !== "golang") {
      report.at("template_driver").refuse("write `golang`");
    }
    const content = await this.#loadContent(kind, object, report);
    if (content.length >= FILE_BYTES_END[kind]) {
      report.refuse(
        `a ${kind} must be smaller than ${FILE_BYTES_END[kind] / 1024} KiB. ${LARGE_FILE_ADVICE[kind]}`,
      );
    }
    // Managers refuse empty content, but not a template whose result is empty.
    const isEmpty = content.length === 0;
    const spec: FileSpecJson = {
      Name,
      Labels: { ...labels, [STACK_LABEL]: this.#project.model.name },
      Data: isEmpty ? btoa('{{""}}') : content.toString("base64"),
      Templating: isEmpty || driver !== undefined ? { Name: "golang" } : undefined,
    };
    this.#specs[kind].set(Name, spec);
    this.parts.push({ kind, name: Name, spec, report });
    return Name;
  }

  async #loadContent(
    kind: FileKind,
    { file, environment, content = "" }: FileObject,
    report: Diagnostics,
  ): Promise<Buffer> {
    if (file !== undefined) return readContent(file, FILE_BYTES_END[kind], report);
    if (environment === undefined) return Buffer.from(content);
    const value = this.#project.env[environment];
    if (value === undefined) {
      report.refuse(
        `the variable ${environment} is not set. Set it in your shell or in .env, or store it with \`swarm-node env set ${environment}\`, which reads standard input`,
      );
    }
    return Buffer.from(value ?? "");
  }
}

/** Whether the task's user owns the file. `undefined` if only the image knows. */
function isOwnerReader({ uid }: FileReference, user: string): boolean | undefined {
  const [name = ""] = user.replace(/^root(?=:|$)/, "0").split(":");
  if (/^\d+$/.test(name)) return name === (uid ?? "0");
  // Whoever gives a `uid` names the reader.
  if (uid !== undefined) return uid !== "0" || name === "";
  return name === "" ? undefined : false;
}

/**
 * Reads a file, or a little more than `limit` bytes of it. Refuses one that cannot be read, and
 * then returns no bytes.
 */
export async function readContent(
  path: string,
  limit: number,
  report: Diagnostics,
): Promise<Buffer> {
  try {
    const content = await nodeFileSystem.read(path, limit);
    if (content === undefined) {
      report.refuse(`${path} does not exist. Create it, or correct the path`);
    }
    return Buffer.from(content ?? []);
  } catch (error) {
    report.refuse(
      `cannot read ${path} (${(error as Error).message}). Name a file that you may read`,
    );
    return Buffer.alloc(0);
  }
}
