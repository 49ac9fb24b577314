import { posix } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import type {
  ContainerSpec,
  FileContent,
  FileReference,
  FileTemplateOptions,
  Task,
} from "@waggle/swarm-state";
import { expandFileTemplate, TemplateError } from "@waggle/swarm-state";
import type { TemplateNode } from "../base/templates.ts";
import { ExecutorError, isExecutorError, unsupported } from "../errors.ts";
import type { FileContents, StepOptions } from "../executor.ts";
import { expandLegacyTemplate } from "../migrations/legacy-template.ts";
import type { Owner } from "./write-owned.ts";

/** The folder of secrets whose target is a relative name. */
export const SECRETS_FOLDER = "/run/secrets";

/** A secret or config of a task. */
export interface ReferencedFile {
  readonly kind: "secret" | "config";
  readonly reference: FileReference;
  /** Absolute path in the task, without `..`. */
  readonly target: string;
  /** As the task sees it. */
  readonly owner: Owner;
}

/**
 * The secrets, then the configs. Relative names are below `/run/secrets` for secrets, and below `/`
 * for configs.
 */
export function referencedFiles({ secrets = [], configs = [] }: ContainerSpec): ReferencedFile[] {
  return [
    ...secrets.map((reference) => referencedFile("secret", reference)),
    ...configs.map((reference) => referencedFile("config", reference)),
  ];
}

function referencedFile(kind: "secret" | "config", reference: FileReference): ReferencedFile {
  const { name, uid, gid, mode } = reference.file;
  const target = posix.resolve(kind === "secret" ? SECRETS_FOLDER : "/", name);
  // An empty id becomes 0.
  return { kind, reference, target, owner: { uid: Number(uid), gid: Number(gid), mode } };
}

export interface TaskFile {
  readonly kind: "secret" | "config";
  readonly reference: FileReference;
  readonly task: Task;
  readonly node: TemplateNode;
}

interface Options extends StepOptions {
  readonly contents: FileContents | undefined;
}

/**
 * The content of a file as the task gets it.
 * @throws ExecutorError `temporary`, `spec-unsupported`.
 */
export async function readContent(file: TaskFile, options: Options): Promise<Uint8Array> {
  const { kind, reference, task, node } = file;
  const { contents } = options;
  if (contents === undefined) {
    throw unsupported("this agent does not support secrets and configs");
  }
  const spec = await fetchFileSpec(file, contents, options);
  const data = Buffer.from(spec.data, "base64");
  if (spec.templating === undefined) return data;
  const template = { task, node, contentOf: await readAll(task, contents, options) };
  try {
    return Buffer.from(expandFileTemplate(data.toString("latin1"), template), "latin1");
  } catch (error) {
    if (!(error instanceof TemplateError)) throw error;
    await nextTurn();
    const earlier = expandLegacyTemplate(data, template);
    if (earlier !== undefined) return earlier;
    const message = `the template of ${kind} ${reference.name} failed: ${error.message}`;
    throw unsupported(message, { cause: error });
  }
}

/**
 * @throws ExecutorError `temporary`, with advice for users, if the node does not have the content.
 */
export async function fetchFileSpec(
  { kind, reference }: Pick<TaskFile, "kind" | "reference">,
  contents: FileContents,
  options: StepOptions,
): Promise<FileContent> {
  try {
    return await contents.get(kind, reference.id, options);
  } catch (cause) {
    if (!isExecutorError(cause) || cause.code !== "temporary") throw cause;
    const advice =
      kind === "secret" ? ". To keep secrets over a reboot, run the node with --store-secrets" : "";
    const message = `waiting for the ${kind} ${reference.name}, which only a manager can send: start the managers${advice}`;
    throw new ExecutorError("temporary", message, { cause });
  }
}

/**
 * Reads all secrets and configs of the task, because a template may compute the name of the one
 * that it reads.
 */
async function readAll(
  task: Task,
  contents: FileContents,
  options: StepOptions,
): Promise<FileTemplateOptions["contentOf"]> {
  const encoded = new Map<string, string>();
  for (const { kind, reference } of referencedFiles(task.spec.container)) {
    const { data } = await fetchFileSpec({ kind, reference }, contents, options);
    encoded.set(`${kind} ${reference.file.name}`, data);
  }
  return (kind, target) => {
    const data = encoded.get(`${kind} ${target}`);
    return data && Buffer.from(data, "base64").toString("latin1");
  };
}
