// Asks docker-compose and the loader the same question.
import { execFile } from "node:child_process";
import { dirname, join } from "node:path";
import { isComposeError, type LoadOptions, loadProject, printModel } from "../src/index.ts";

/** The model as JSON, or "refused". */
export type Answer = object | "refused";

/** The options that both understand. */
export type Question = Omit<LoadOptions, "fileSystem">;

/** Runs `docker-compose config`, which needs no Engine. */
export function askCompose(question: Question): Promise<Answer> {
  const { directory, env, files, envFiles, profiles, name, projectDirectory } = question;
  const flags = {
    file: files,
    "env-file": envFiles,
    profile: profiles,
    "project-name": name,
    "project-directory": projectDirectory,
  };
  const args = Object.entries(flags).flatMap(([flag, values]) =>
    [values ?? []].flat().map((value) => `--${flag}=${value}`),
  );
  const DOCKER_HOST = `unix://${join(dirname(directory), "no-engine.sock")}`;
  return new Promise((resolve, reject) => {
    execFile(
      "docker-compose",
      [...args, "config", "--format", "json"],
      { cwd: directory, env: { PATH: process.env["PATH"], ...env, DOCKER_HOST } },
      (error, output) => {
        if (error === null) resolve(JSON.parse(output) as object);
        else if (typeof error.code === "number") resolve("refused");
        else reject(new Error("docker-compose did not run", { cause: error }));
      },
    );
  });
}

export async function askLoader(options: LoadOptions): Promise<Answer> {
  try {
    return JSON.parse(printModel((await loadProject(options)).model, "json")) as object;
  } catch (error) {
    if (isComposeError(error)) return "refused";
    throw error;
  }
}
