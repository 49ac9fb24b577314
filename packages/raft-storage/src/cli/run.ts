import { systemCode } from "../file/vfs/vfs.ts";
import { parseArgs } from "node:util";
import { isRaftStoreError, type RaftStoreErrorCode } from "../errors.ts";
import { type RaftLogArguments, type RaftLogDependencies, UsageError } from "./command.ts";
import { dump } from "./dump.ts";
import { readKeyFile } from "./key-file.ts";
import { HELP } from "./help.ts";
import { truncate } from "./truncate.ts";
import { verify } from "./verify.ts";

const COMMANDS = { dump, verify, truncate } as const;
const DAMAGED = 1;
const USAGE = 2;
const LOCKED = 3;
const FAILED = 4;

/** Runs `raft-log` with its arguments. Resolves to the exit status. */
export async function runRaftLog(
  argumentTexts: readonly string[],
  deps: RaftLogDependencies,
): Promise<number> {
  try {
    const parsed = parse(argumentTexts);
    if (parsed === undefined) {
      deps.out(HELP);
      return 0;
    }
    const { command, keyFile, ...rest } = parsed;
    await deps.vfs.list(rest.directory);
    const provider = keyFile === undefined ? undefined : await readKeyFile(deps.vfs, keyFile);
    return await COMMANDS[command]({ ...rest, provider }, deps);
  } catch (error) {
    deps.err(`raft-log: ${error instanceof Error ? error.message : String(error)}`);
    if (error instanceof UsageError) {
      deps.err("Try 'raft-log --help'.");
      return USAGE;
    }
    if (systemCode(error) === "ENOENT") {
      deps.err(
        "Check the directory. If a store is using it, it may have deleted a file meanwhile: try again.",
      );
    }
    if (!isRaftStoreError(error)) return FAILED;
    const advice = ADVICE[error.code];
    if (advice !== undefined) deps.err(advice);
    if (error.code === "locked") return LOCKED;
    return error.code === "corrupt" ? DAMAGED : FAILED;
  }
}

const ADVICE: Partial<Record<RaftStoreErrorCode, string>> = {
  locked: "Stop that process first.",
  "wrong-key":
    "Nothing was changed. Pass the keys of the store with --key-file FILE; see 'raft-log --help'.",
  corrupt: [
    "Nothing was changed. If the other members have a quorum, remove this member from the group, delete its directory,",
    "and add it with a new id. 'raft-log --help' describes how to delete the damaged part, and the risks.",
  ].join("\n"),
};

interface ParsedCommand extends Omit<RaftLogArguments, "provider"> {
  readonly command: keyof typeof COMMANDS;
  readonly keyFile: string | undefined;
}

function parse(texts: readonly string[]): ParsedCommand | undefined {
  const { values, positionals } = parseFlags(texts);
  const [command, directory, ...rest] = positionals;
  if (values.help || command === undefined) return undefined;
  if (!isCommand(command)) throw new UsageError(`unknown command '${command}'`);
  if (directory === undefined) throw new UsageError(`${command} needs a directory`);
  if (rest.length > 0) throw new UsageError(`unexpected argument: ${rest.join(" ")}`);
  return {
    command,
    keyFile: values["key-file"],
    directory,
    from: parseIndex(values.from, "--from", 0),
    to: parseIndex(values.to, "--to", Number.MAX_SAFE_INTEGER),
    json: values.json,
    after: values.after,
    yes: values.yes,
  };
}

function parseFlags(texts: readonly string[]) {
  try {
    return parseArgs({
      args: [...texts],
      allowPositionals: true,
      options: {
        help: { type: "boolean", short: "h", default: false },
        from: { type: "string" },
        to: { type: "string" },
        json: { type: "boolean", default: false },
        after: { type: "string" },
        "key-file": { type: "string" },
        yes: { type: "boolean", default: false },
      },
    });
  } catch (error) {
    throw new UsageError(error instanceof Error ? error.message : String(error));
  }
}

function isCommand(text: string): text is keyof typeof COMMANDS {
  return Object.hasOwn(COMMANDS, text);
}

function parseIndex(text: string | undefined, flag: string, otherwise: number): number {
  if (text === undefined) return otherwise;
  if (!/^\d{1,15}$/.test(text)) throw new UsageError(`${flag} must be an index, not '${text}'`);
  return Number(text);
}
