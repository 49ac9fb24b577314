// Masks secret values in the text that `deploy` quotes on this machine. The managers mask the rest.
import { readFile, stat } from "node:fs/promises";
import type { Client } from "@waggle/client";
import { codeOf } from "@waggle/client/internal";
import type { DeployEvent } from "@waggle/deploy";
import { createMask, type Mask, type NamedValue } from "@waggle/swarm-state/internal";
import type { StoredProject } from "./variables.ts";

type Values = Readonly<Record<string, string | null | undefined>>;

/**
 * Runs `work`, which builds the project's images, and masks the output of the builds. `work` must
 * pass each event through its argument.
 */
export async function withMaskedBuilds<T>(
  project: StoredProject,
  work: (masked: (event: DeployEvent) => DeployEvent) => Promise<T>,
): Promise<T> {
  const mask = await maskOfProject(project);
  try {
    return await work((event) => {
      if (event.type === "build-progress") return { ...event, line: mask(event.line) };
      return event.type === "build-failed" ? { ...event, output: mask(event.output) } : event;
    });
  } catch (error) {
    // The error of a build quotes the failed step with its arguments.
    if (error instanceof Error && "code" in error && error.code === "source-failed") {
      error.message = mask(error.message);
    }
    throw error;
  }
}

/** Masks the stored variables of a stack in a text from one of its pages. */
export async function maskStored(client: Client, stack: string, text: string): Promise<string> {
  return createMask(named(await client.variables.values(stack), "stored"))(text);
}

async function maskOfProject({ model, env, storedEnv }: StoredProject): Promise<Mask> {
  const services = Object.values({ ...model.services, ...model.jobs });
  const secrets = await Promise.all(
    Object.entries(model.secrets ?? {}).map(async ([name, { file, environment = "" }]) => {
      const value = file ? await readSecret(file) : (env[environment] ?? "");
      return { name, value, kind: "secret" } as const;
    }),
  );
  const values = [
    ...named(storedEnv, "stored"),
    ...secrets,
    ...named(env, "variable"),
    ...services.flatMap(({ build }) => named(build?.args ?? {}, "variable")),
  ];
  return createMask(values, [model.name, ...services.flatMap(({ image }) => image ?? [])]);
}

/** Empty for a pipe, whose content only the first reader gets. */
async function readSecret(file: string): Promise<string> {
  try {
    return (await stat(file)).isFile() ? await readFile(file, "utf8") : "";
  } catch (error) {
    // No build can read such a file either, and the deployment reports it.
    if (["ENOENT", "ENOTDIR", "EACCES"].includes(codeOf(error))) return "";
    throw error;
  }
}

function named(values: Values, kind: NamedValue["kind"]): NamedValue[] {
  return Object.entries(values).map(([name, value]) => ({ name, value: value ?? "", kind }));
}
