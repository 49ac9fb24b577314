import { InvalidArgumentError } from "commander";
import type { CliIo } from "../../io/cli-io.ts";
import type { CliCommand } from "../context.ts";
import { addProjectOptions } from "../project.ts";
import { readIndex, findExecTargets } from "../project-services.ts";
import { expandNames } from "../short-names.ts";

interface CopyOptions {
  readonly index?: number;
  readonly archive: boolean;
}

/**
 * Matches `TASK:PATH`. As with docker, a path that begins with `/` or `.` is local, even if it
 * contains a colon.
 */
const IN_TASK = /^([^/.:][^/:]*):(.*)$/s;

/** `cp` */
export function addCopyCommand(program: CliCommand, io: CliIo): void {
  const cp = program
    .subcommand(
      "cp",
      "copy files to or from a service. Reads from its first task, and writes to all of its tasks",
    )
    .argument(
      "<source>",
      "a path, SERVICE:PATH, TASK:PATH, or - for a tar archive on standard input",
    )
    .argument(
      "<destination>",
      "a path, SERVICE:PATH, TASK:PATH, or - for a tar archive on standard output",
    )
    .option("--index <number>", "only this replica", readIndex)
    .flag("-a, --archive", "make the container's user the owner of the files, instead of root");
  addProjectOptions(cp).clientAction(
    async (client, source: string, destination: string, options: CopyOptions) => {
      const [from, to] = [IN_TASK.exec(source), IN_TASK.exec(destination)];
      const [, name, path = ""] = (from === null ? to : to === null ? from : null) ?? [];
      if (name === undefined || path === "") {
        throw new InvalidArgumentError(
          "one side must be SERVICE:PATH, and the other one a path of this machine, as in: swarm-node cp web:/etc/hosts .",
        );
      }
      const [full = name] = await expandNames(cp, "task", [name], { client, io });
      const tasks = await findExecTargets(client, full, options.index);
      const [first = full, ...others] = (tasks ?? []).map(({ ID }) => ID);
      const { download, upload } = await import("../../io/copy-files.ts");
      if (from !== null) return download(client, { task: first, path }, destination);
      if (source === "-" && others.length > 0) {
        throw new InvalidArgumentError(`${full} has several tasks. Choose one with --index.`);
      }
      for (const task of [first, ...others]) {
        await upload(client, source, { task, path }, options.archive);
      }
    },
  );
}
