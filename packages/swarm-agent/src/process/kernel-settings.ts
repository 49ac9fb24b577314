import type { ContainerSpec, ResourceLimit } from "@waggle/swarm-state";
import { unsupported } from "../errors.ts";
import { resolveCommand } from "./command.ts";

/** Arguments: the adjustment, the command. */
const OOM_SCORE_SCRIPT = 'echo "$1" >/proc/self/oom_score_adj || exit 125; shift; exec "$@"';

export const HOSTNAME_FILE = "/proc/sys/kernel/hostname";

/** Arguments: the host name, the command. */
const HOSTNAME_SCRIPT = `printf %s "$1" >${HOSTNAME_FILE} || exit 125; shift; exec "$@"`;

/** Docker's names of ulimits. They are also the options of `prlimit`. */
const ULIMITS: ReadonlySet<string> = new Set([
  ...["core", "cpu", "data", "fsize", "locks", "memlock", "msgqueue", "nice", "nofile"],
  ...["nproc", "rss", "rtprio", "rttime", "sigpending", "stack"],
]);

/**
 * Returns a command prefix that sets the OOM score and the ulimits of a task. It must come before the change of the user.
 * @throws ExecutorError `spec-unsupported`.
 */
export async function applyKernelSettings(
  { oomScoreAdjust, ulimits = [] }: ContainerSpec,
  path: string,
): Promise<readonly string[]> {
  const prefix: string[] = [];
  if (oomScoreAdjust !== undefined) {
    prefix.push("/bin/sh", "-c", OOM_SCORE_SCRIPT, "waggle-oom-score", String(oomScoreAdjust));
  }
  if (ulimits.length > 0) {
    prefix.push(await resolveCommand("prlimit", "/", path), ...ulimits.map(optionOf), "--");
  }
  return prefix;
}

/** Returns a command prefix that sets the host name in a new UTS namespace. It must come before the change of the user. */
export async function applyHostname(hostname: string, path: string): Promise<readonly string[]> {
  if (hostname === "") return [];
  const unshare = await resolveCommand("unshare", "/", path);
  return [unshare, "--uts", "--", "/bin/sh", "-c", HOSTNAME_SCRIPT, "waggle-hostname", hostname];
}

function optionOf({ name, soft, hard }: ResourceLimit): string {
  if (!ULIMITS.has(name)) {
    throw unsupported(`invalid ulimit type: ${name}`);
  }
  const text = (limit: number): string => (limit < 0 ? "unlimited" : String(limit));
  return `--${name}=${text(soft)}:${text(hard)}`;
}
