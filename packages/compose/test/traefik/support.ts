import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { onTestFinished } from "vitest";
import { loadProject, type Project } from "../../src/index.ts";
import { translateTraefik } from "../../src/internal.ts";

/** An item of `x-routes`, with its service. */
export interface WrittenRoute extends Readonly<Record<string, unknown>> {
  readonly service: string;
  readonly host: string;
  readonly path?: string;
}

export interface Converted {
  readonly text: string;
  readonly todos: readonly string[];
  readonly notes: readonly string[];
  /** The project with the override. */
  readonly merged: Project;
  readonly routes: readonly WrittenRoute[];
}

/** The allow list of a closed route. */
export const NOBODY = "0.0.0.0/32";

/** Translates a project, which is a Compose file or its content, and merges the override. */
export async function convert(
  compose: string | object,
  { files = {}, env = {} }: Partial<Record<"files" | "env", Record<string, string>>> = {},
): Promise<Converted> {
  const directory = await mkdtemp(join(tmpdir(), "waggle-traefik-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const content = typeof compose === "string" ? compose : JSON.stringify(compose);
  for (const [name, text] of Object.entries({ ...files, "compose.yaml": content })) {
    await mkdir(dirname(join(directory, name)), { recursive: true });
    await writeFile(join(directory, name), text);
  }
  const options = { directory, env, name: "shop" };
  const { text, remarks } = await translateTraefik(await loadProject(options));
  await writeFile(join(directory, "compose.override.yaml"), text);
  const merged = await loadProject(options);
  const routes = Object.entries(merged.model.services).flatMap(([service, { "x-routes": own }]) =>
    ((own ?? []) as WrittenRoute[]).map((route) => ({ ...route, service })),
  );
  const messages = (needsEdit: boolean): string[] =>
    remarks.filter((remark) => remark.needsEdit === needsEdit).map(({ message }) => message);
  return { text, todos: messages(true), notes: messages(false), merged, routes };
}

/** An application on port 80. Its labels are given without `traefik.http.`. */
export function app(...labels: string[]): object {
  const all = ["traefik.enable=true", ...labels.map((label) => `traefik.http.${label}`)];
  return { image: "app", expose: [80], labels: all };
}

/** A proxy with the entry points `web` and `websecure`. */
export function proxy(flags: string[] = [], keys: object = {}): object {
  const entryPoints = ["--entryPoints.web.address=:80", "--entrypoints.websecure.address", ":443"];
  const command = ["--providers.docker", ...entryPoints, ...flags];
  return { image: "traefik:v3", ports: ["80:80", "443:443"], command, ...keys };
}
