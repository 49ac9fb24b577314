// Compose files that other people wrote. They name public images and paths of the host, so only a
// rewritten copy runs.
import { cp, lstat, mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { type FileSystem, isComposeError, loadProject, nodeFileSystem } from "@waggle/compose";
import { translateProject } from "@waggle/compose/stack";
import type { Project } from "./project.ts";
import { createMissingFiles, withStandIn } from "./with-stand-in.ts";

const COMPOSE_FILE = /^(?:docker-)?compose\.ya?ml$/;

/**
 * Which of the projects to take: each `every`th, from the one with the number `from`. The first has
 * the number 1.
 */
export interface Choice {
  readonly every: number;
  readonly from: number;
}

/**
 * Rewrites the projects below a folder into `scratch`. Prints those that Waggle refuses, and
 * returns the others.
 */
export async function publicProjects(
  parent: string,
  scratch: string,
  { every, from }: Choice,
): Promise<Project[]> {
  const paths = await readdir(parent, { recursive: true });
  const folders = new Set(paths.filter((path) => COMPOSE_FILE.test(basename(path))).map(dirname));
  const projects: Project[] = [];
  let refused = 0;
  for (const [index, path] of [...folders].sort().entries()) {
    if (index + 1 < from || (index + 1 - from) % every !== 0) continue;
    const slug = basename(path)
      .toLowerCase()
      .replaceAll(/[^a-z\d]/g, "");
    const name = `public-${index + 1}${slug.slice(0, 12)}`;
    const folder = join(scratch, name);
    try {
      await rewrite(join(parent, path), folder, name);
      projects.push({ name, folder });
    } catch (error) {
      if (!isComposeError(error)) throw error;
      refused++;
      const message = error.message.replaceAll(join(folder, "original", "project"), path);
      console.log(`compose/${name} is refused: ${message}`);
    }
  }
  console.log(`${projects.length + refused} public projects, ${refused} refused`);
  return projects;
}

/**
 * @throws ComposeError if Waggle refuses the project, although it has all its files and variables.
 */
async function rewrite(source: string, folder: string, name: string): Promise<void> {
  // Many projects mount `../files`.
  const original = join(folder, "original");
  const directory = join(original, "project");
  await mkdir(original, { recursive: true });
  const filter = async (path: string): Promise<boolean> => !(await lstat(path)).isSymbolicLink();
  await cp(source, directory, { recursive: true, filter });
  const env = { ...(await missingVariables(directory)), HOME: "/home", PWD: "/project" };
  const project = await loadProject({ directory, name, env, fileSystem: confinedTo(original) });
  await createMissingFiles(project, original);
  await translateProject(project);
  const { model, script } = withStandIn(project, original);
  await writeFile(join(folder, "compose.yaml"), model);
  await writeFile(join(folder, "prepare.sh"), script);
}

/** Values for the variables that have no default, and are not in `.env`. */
async function missingVariables(directory: string): Promise<Record<string, string>> {
  const read = (name: string): Promise<string> =>
    readFile(join(directory, name), "utf8").catch(() => "");
  const files = (await readdir(directory)).filter((name) => COMPOSE_FILE.test(name));
  const [text, given] = [(await Promise.all(files.map(read))).join(), await read(".env")];
  const used = [...text.matchAll(/\$\{?([A-Za-z_]\w*)\b(?!:?[-+])/g)].map(([, name = ""]) => name);
  const names = [...new Set(used)].filter(
    (name) => !name.startsWith("COMPOSE_") && !new RegExp(`^${name}=.`, "m").test(given),
  );
  const valueOf = (name: string, index: number): string => {
    if (/PORT(?:_|S?$)/.test(name)) return String(20_000 + index);
    const isPath = new RegExp(`(?:- |[[,] ?)["']?\\$\\{?${name}\\b\\S*:/`).test(text);
    return isPath ? `/${name.toLowerCase()}` : "1";
  };
  return Object.fromEntries(names.map((name, index) => [name, valueOf(name, index)]));
}

/** Reads only below the folder. Other files are empty, and so are missing files of variables. */
function confinedTo(folder: string): FileSystem {
  return {
    async read(path, limit) {
      const isInside = path.startsWith(`${folder}/`);
      const content = isInside ? await nodeFileSystem.read(path, limit) : undefined;
      return content ?? (/\.ya?ml$/.test(path) ? undefined : new Uint8Array());
    },
  };
}
