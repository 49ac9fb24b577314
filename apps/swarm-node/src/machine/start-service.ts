import { join } from "node:path";
import { isServed } from "@waggle/node/internal/host";
import { isRoot } from "@waggle/node/internal";
import { messageOf, refusal } from "../errors.ts";
import { type CliIo, defaultDataDirectory } from "../io/cli-io.ts";
import { findSystemd, installUnit, readUnit, UNIT } from "../systemd/install.ts";
import {
  hasUsualSocket,
  renderUnit,
  withFlag,
  withOption,
  withOptionsOf,
} from "../systemd/unit.ts";
import { DetachedNode } from "./detached-node.ts";
import { hasSystemd, ensureSocketGroup, tryProgram } from "./system.ts";

const HOLD_FLAG = "--hold-upgrade";

/** What is installed on this machine. */
export interface Installation {
  /** The folder that contains the releases. */
  readonly folder: string;
  /** The command that starts this release. */
  readonly program: readonly [string, string];
  /** Options of `run` to set. */
  readonly options: readonly string[];
  /**
   * Whether to restart a running node even if its command line is unchanged, for example after a
   * Node.js update.
   */
  readonly mustRestart: boolean;
  /** Whether the node gets `--hold-upgrade`. Absent: a unit keeps its setting. */
  readonly isHeld?: boolean | undefined;
  /** Whether a node answers already. */
  readonly isRunning: boolean;
}

/**
 * Starts this release as the machine's node. Resolves to a message about how it runs, or to
 * `undefined` if a node that was started in another way is running.
 */
export async function startService(
  installation: Installation,
  io: CliIo,
): Promise<string | undefined> {
  const { folder, program, options, mustRestart, isRunning, isHeld } = installation;
  const dataDirectory = defaultDataDirectory(io.env);
  const socket = join(dataDirectory, "docker.sock");
  const systemd = (await hasLastingSystemd()) ? findSystemd(io) : undefined;
  const unit = systemd && (await readUnit(join(systemd.folder, UNIT)));
  if (unit !== undefined && !hasUsualSocket(unit, dataDirectory)) {
    throw refusal(
      `its ${UNIT} has another --data-dir or --socket, and was not changed. Add it with \`swarm-node context add\`.`,
    );
  }
  const detached = new DetachedNode(folder, dataDirectory);
  const running = await detached.find();
  if (isRunning && unit === undefined && running === undefined) return undefined;
  const group = isRoot() ? await ensureSocketGroup() : [];
  const command = [...program, "run", `--data-dir=${dataDirectory}`, ...group] as const;
  const start = async (more: readonly string[]): Promise<void> => {
    if (systemd !== undefined) {
      await detached.stop();
      const target = isRoot() ? "multi-user.target" : "default.target";
      const kept = withOptionsOf(unit, renderUnit({ command, target }));
      const updated = isHeld === undefined ? kept : withFlag(kept, HOLD_FLAG, isHeld);
      await installUnit(systemd, more.reduce(withOption, updated), mustRestart);
      return;
    }
    const isCurrent =
      running?.command.startsWith(program.join(" ")) === true &&
      running.command.includes(HOLD_FLAG) === (isHeld === true) &&
      (await isServed(socket));
    if (isCurrent && !mustRestart && more.length === 0) return;
    await detached.stop();
    await detached.start([...command, ...more, ...(isHeld === true ? [HOLD_FLAG] : [])], socket);
  };
  await start(options).catch(async (cause: unknown) => {
    if (options.length === 0) throw cause;
    await start([]);
    const [reason] = messageOf(cause).split("\n");
    throw refusal(`${reason} The node runs with its former options again.`, { cause });
  });
  if (systemd !== undefined) return `The node runs as ${UNIT}, and starts at each boot.`;
  return (
    "Without systemd, the node runs as a plain process: it will NOT return after a reboot or a crash, until you run this" +
    ` command again. Its log is ${detached.logFile}.`
  );
}

/**
 * Whether systemd keeps running after logout. A user's instance stops with the last session, unless
 * lingering is enabled.
 */
async function hasLastingSystemd(): Promise<boolean> {
  if (!hasSystemd()) return false;
  return (
    isRoot() ||
    ((await tryProgram("loginctl", "--no-ask-password", "enable-linger")) !== undefined &&
      (await tryProgram("systemctl", "--user", "show-environment")) !== undefined)
  );
}
