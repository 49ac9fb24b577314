import { execFileSync } from "node:child_process";

/** The commands about a swarm. Each has subcommands. */
export const GROUPS = ["swarm", "node", "service", "stack", "secret", "config", "network"] as const;

/**
 * The node's Docker Engine gets these commands unchanged, so their options depend on its version.
 */
const OF_ENGINE: ReadonlySet<string> = new Set(["network connect", "network disconnect"]);

/** Returns the long options of every subcommand, as the command line's own help lists them. */
export function readCommands(docker: string): ReadonlyMap<string, readonly string[]> {
  const help = (...words: string[]): string =>
    execFileSync(docker, [...words, "--help"], { encoding: "utf8" });
  return new Map(
    GROUPS.flatMap((group) =>
      subcommandsIn(help(group)).map((subcommand) => {
        const command = `${group} ${subcommand}`;
        const options = OF_ENGINE.has(command) ? [] : optionsIn(help(group, subcommand));
        return [command, options] as const;
      }),
    ),
  );
}

/** @returns the version, such as `28.2.2`. */
export function readVersion(docker: string): string {
  const text = execFileSync(docker, ["--version"], { encoding: "utf8" });
  const version = /version ([\d.]+)/.exec(text)?.[1];
  if (version === undefined) throw new Error(`${docker} --version printed ${text}`);
  return version;
}

export function subcommandsIn(help: string): readonly string[] {
  const [, commands = ""] = /^Commands:\n((?: .*\n)+)/m.exec(help) ?? [];
  return [...commands.matchAll(/^ {2}([a-z-]+) /gm)].map(([, name = ""]) => name);
}

export function optionsIn(help: string): readonly string[] {
  const [, options = ""] = /^Options:\n([^]*)/m.exec(help) ?? [];
  return [...options.matchAll(/^ {2}(?:-\w,| {3}) (--[a-z0-9-]+)/gm)].map(([, name = ""]) => name);
}
