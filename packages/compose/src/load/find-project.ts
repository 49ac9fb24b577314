import { isComposeError } from "../errors.ts";
import { nodeFileSystem } from "../file-system.ts";
import type { LoadOptions } from "../options.ts";
import { LoadContext } from "../load-context.ts";
import { childOf, type Node, textOf } from "../tree.ts";
import { substitute } from "../variables/substitute.ts";
import { ProjectMerger } from "./combine.ts";
import { findSources } from "./find-files.ts";
import { projectName } from "./load-project.ts";

type Section = "services" | "networks" | "volumes";

/**
 * The name of a project, and the keys that its files declare in each section. The value of a key is
 * its own `name`, if it has one. Services and jobs of all profiles are `services`. Entries of
 * included files are not listed.
 */
export interface ProjectOutline extends Readonly<
  Record<Section, ReadonlyMap<string, string | undefined>>
> {
  readonly name: string;
}

/**
 * Finds the project that `loadProject` would read, without checking it. So it also works if a
 * variable or a file is missing that only the services need. Resolves to `undefined` if no Compose
 * file is named or found, and no name is given.
 * @throws ComposeError if a named file is missing or not YAML, or if the project's name cannot be
 *   determined.
 */
export async function findProject(options: LoadOptions): Promise<ProjectOutline | undefined> {
  const reading = new LoadContext(options.fileSystem ?? nodeFileSystem);
  const merger = new ProjectMerger(reading);
  const sources = await findSources(options, reading, "optional");
  const { files, env } = sources;
  if (files.length === 0 && !options.name && !env.get("COMPOSE_PROJECT_NAME")) return undefined;
  const name = await projectName(options, sources, merger, reading);
  const lookup = (variable: string): string | undefined =>
    variable === "COMPOSE_PROJECT_NAME" ? name : env.get(variable);
  const ownName = (key: string, entry: Node): string | undefined => {
    const external = childOf(entry, "external");
    const isExternal = textOf(entry, "external") === "true";
    const text =
      textOf(entry, "name") ?? textOf(external, "name") ?? (isExternal ? key : undefined);
    try {
      return text && substitute(text, entry.place, { lookup, reading });
    } catch (error) {
      if (isComposeError(error)) return undefined;
      throw error;
    }
  };
  const documents: Node[] = [];
  for (const file of files) documents.push(...(await merger.parse(file)));
  const keysOf = (section: Section | "jobs"): Map<string, string | undefined> => {
    const keys = new Map<string, string | undefined>();
    for (const entries of documents.map((document) => childOf(document, section))) {
      for (const [key, entry] of entries?.kind === "mapping" ? entries.entries : []) {
        keys.set(key, ownName(key, entry) ?? keys.get(key));
      }
    }
    return keys;
  };
  return {
    name,
    services: new Map([...keysOf("services"), ...keysOf("jobs")]),
    networks: keysOf("networks"),
    volumes: keysOf("volumes"),
  };
}
