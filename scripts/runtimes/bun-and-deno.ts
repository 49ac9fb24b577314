import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import type { Commands } from "../release/rehearsal-commands.ts";
import { PROGRAM_TIMEOUT_MS, type Runtime } from "./programs.ts";

const { platform, arch } = process;
/** The makers' own builds. Their packages `bun` and `deno` would need install scripts. */
const BUILDS = [
  {
    name: "Bun",
    from: `@oven/bun-${platform}-${arch === "arm64" ? "aarch64" : arch}`,
    version: "1.5.0",
    binary: "bin/bun",
    run: ["run", "--no-install"],
    test: ["test", "--no-install", `--timeout=${PROGRAM_TIMEOUT_MS}`],
  },
  {
    name: "Deno",
    from: `@deno/${platform}-${arch}${platform === "linux" ? "-glibc" : ""}`,
    version: "2.9.6",
    binary: "deno",
    run: ["run", "--allow-all", "--no-lock"],
    test: ["test", "--allow-all", "--no-lock", "--no-check"],
  },
];

/** What npm must install for {@link bunAndDeno}. */
export const RUNTIME_PACKAGES: string[] = BUILDS.map(({ from, version }) => `${from}@${version}`);

/** Bun and Deno contact no server, and keep nothing outside this folder. */
export const runtimeSettings = (home: string): NodeJS.ProcessEnv => ({
  BUN_RUNTIME_TRANSPILER_CACHE_PATH: "0",
  DENO_DIR: join(home, "deno"),
  DENO_NO_UPDATE_CHECK: "1",
  DO_NOT_TRACK: "1",
  FORCE_COLOR: undefined,
  NO_COLOR: "1",
  TMPDIR: home,
});

/** The runtimes that are installed in the folder `project`. */
export function bunAndDeno(commands: Commands, project: string): Runtime[] {
  return BUILDS.map(({ name, from, version, binary, run, test }) => ({
    name: `${name} ${version}`,
    accepts: () => true,
    run: ({ file, imports }) => {
      const args = imports.includes("node:test") ? test : run;
      // Some programs continue with the files of their last run.
      const options = { cwd: mkdtempSync(join(project, "run-")), timeoutMs: PROGRAM_TIMEOUT_MS };
      return commands.run(join(project, "node_modules", from, binary), [...args, file], options);
    },
  }));
}
