import { cpSync, existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Commands } from "./rehearsal-commands.ts";
import { extractPrograms } from "../readme-programs.ts";

export interface UserProject {
  /** Where the project is created. */
  readonly folder: string;
  /** The copy of the repository, for its examples and its compiler. */
  readonly repository: string;
  readonly npmrc: string;
}

/**
 * Installs `@waggle/raft` in a plain project, compiles the programs of its README and docs there,
 * and runs them.
 */
export async function useRaft(commands: Commands, project: UserProject): Promise<void> {
  const { folder } = project;
  await install(commands, project, ["@waggle/raft"]);
  if (existsSync(join(folder, "node_modules", "@waggle", "simkit"))) {
    throw new Error("@waggle/raft installs the simulator, which only its tests need.");
  }
  await runPages(commands, project, "raft", [
    "README.md",
    "docs/three-members.md",
    "docs/testing.md",
  ]);
}

/** The same for an embedded node, and for the simulation. */
export async function useNode(commands: Commands, project: UserProject): Promise<void> {
  await install(commands, project, ["@waggle/node", "@waggle/client"]);
  await runPages(commands, project, "node", ["README.md"]);
}

async function runPages(
  commands: Commands,
  { folder, repository }: UserProject,
  name: string,
  pages: readonly string[],
): Promise<void> {
  const programs = pages.flatMap((page) =>
    extractPrograms(join(repository, "packages", name, page)),
  );
  const names = programs.map(({ file }, index) => {
    cpSync(file, join(folder, `program-${index}.ts`));
    return `program-${index}`;
  });
  const compiler = join(repository, "node_modules", "typescript7", "bin", "tsc");
  const types = ["--types", "node", "--typeRoots", join(repository, "node_modules", "@types")];
  const options = ["--strict", "--module", "nodenext", "--target", "es2023", ...types];
  const files = names.map((file) => `${file}.ts`);
  await commands.run(process.execPath, [compiler, ...options, ...files], { cwd: folder });
  for (const [index, { place, prints }] of programs.entries()) {
    const output = await commands.run("node", [`program-${index}.js`], { cwd: folder });
    if (prints.length > 0 && output.trim() !== prints.join("\n")) {
      throw new Error(`${place} printed:\n${output}`);
    }
  }
}

/** Installs the app in a plain project. Returns the version that it reports. */
export async function useApp(commands: Commands, project: UserProject): Promise<string> {
  await install(commands, project, ["@waggle/swarm-node"]);
  const program = join(project.folder, "node_modules", ".bin", "swarm-node");
  return (await commands.run(program, ["--version"], { cwd: project.folder })).trim();
}

/** Creates a plain project, and installs packages or archives in it. */
export async function install(
  commands: Commands,
  { folder, npmrc }: Pick<UserProject, "folder" | "npmrc">,
  packages: readonly string[],
): Promise<void> {
  mkdirSync(folder);
  writeFileSync(join(folder, ".npmrc"), npmrc);
  writeFileSync(join(folder, "package.json"), '{ "private": true, "type": "module" }\n');
  const options = ["--no-audit", "--no-fund", "--loglevel=error"];
  await commands.run("npm", ["install", ...options, ...packages], { cwd: folder });
}
