// How commands read a project with the variables that the swarm stores for its stack.
import { relative } from "node:path";
import type { Client } from "@waggle/client";
import {
  findProject,
  isComposeError,
  type LoadOptions,
  loadProject,
  type Project,
} from "@waggle/compose";
import { translateProject } from "@waggle/compose/stack";
import { messageOf } from "../errors.ts";
import { describeError, renderLines } from "../io/output.ts";

type Values = Readonly<Record<string, string>>;

/** Fetches a stack's stored variables. */
type ReadStored = (stack: string) => Promise<Values>;

/** A project, and the stored values with which it was read. */
export interface StoredProject extends Project {
  readonly storedEnv: Values;
}

/**
 * Loads a project with its stored variables. The stack name selects them, so it never depends on
 * them.
 * @throws ComposeError
 */
export async function readProject(
  options: LoadOptions,
  readStored: ReadStored,
): Promise<StoredProject> {
  const name = options.name ?? (await findProject(options))?.name;
  const storedEnv = name === undefined ? {} : await readStored(name);
  return { ...(await loadProject({ ...options, name, storedEnv })), storedEnv };
}

/**
 * Like {@link readProject}. If the swarm does not answer, the error also names mistakes in the
 * files.
 */
export function readForDeployment(client: Client, options: LoadOptions): Promise<StoredProject> {
  return readProject(options, (stack) =>
    client.variables.values(stack).catch(async (error: unknown) => {
      throw await withComposeErrors(error, options);
    }),
  );
}

/**
 * Adds errors in the Compose files to a failure. They can be found without a swarm, although a
 * stored variable might have fixed them.
 */
async function withComposeErrors(cause: unknown, options: LoadOptions): Promise<unknown> {
  try {
    await translateProject(await loadProject(options));
    return cause;
  } catch (mistake) {
    const code = isComposeError(mistake) ? mistake.code : undefined;
    if (code === "syntax") return mistake;
    if (code === "variable" || code === "not-found") return cause;
    const why = `The project was read without its stored variables, because ${describeError(cause)}`;
    return new Error(`${messageOf(mistake)}\n${why}`, { cause });
  }
}

/**
 * Fails if the stored variables have changed. A build or prompt can take minutes, and stale values
 * would undo what a colleague has deployed meanwhile.
 */
export async function requireSameVariables(
  { model, storedEnv: before }: StoredProject,
  readStored: ReadStored,
): Promise<void> {
  const now = await readStored(model.name);
  const changed = Object.keys({ ...before, ...now }).filter((name) => before[name] !== now[name]);
  if (changed.length === 0) return;
  throw new Error(
    `stored variables of ${model.name} have changed since this command read them: ${changed.join(", ")}. Nothing was deployed. Deploy again.`,
  );
}

/** The plan's section on the local values that win over stored ones. */
export function renderOverrides({ overrides = [] }: Project): string {
  const lines = overrides.map(({ name, file, isEmpty }) => {
    const origin = file === undefined ? "the shell" : relative(process.cwd(), file);
    return `  ${name}: ${origin} overrides the stored value${isEmpty ? " with an empty one" : ""}`;
  });
  return lines.length === 0 ? "" : renderLines(["Variables:", ...lines]);
}
