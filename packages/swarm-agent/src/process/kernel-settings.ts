import type { ContainerSpec, ResourceLimit } from "@waggle/swarm-state";
import { unsupported } from "../errors.ts";
import { oomScoreOf } from "../execution/oom-score.ts";
import { resolveCommand } from "./command.ts";

/** Arguments: the adjustment, the command. */
const OOM_SCORE_SCRIPT = 'echo "$1" >/proc/self/oom_score_adj || exit 125; shift; exec "$@"';
/**
 * Best-effort variant for tasks that request no score, so that they also run where `/proc` is
 * read-only.
 */
const USUAL_OOM_SCORE_SCRIPT = 'echo "$1" 2>/dev/null >/proc/self/oom_score_adj; shift; exec "$@"';

export const HOSTNAME_FILE = "/proc/sys/kernel/hostname";

/** Arguments: the host name, the command. */
const HOSTNAME_SCRIPT = `printf %s "$1" >${HOSTNAME_FILE} || exit 125; shift; exec "$@"`;

/** Docker's names of ulimits. They are also the options of `prlimit`. */
const ULIMITS: ReadonlySet<string> = new Set([
  ...["core", "cpu", "data", "fsize", "locks", "memlock", "msgqueue", "nice", "nofile"],
  ...["nproc", "rss", "rtprio", "rttime", "sigpending", "stack"],
]);

/**
 * Returns a command prefix that sets the OOM score of a task. It must come before the change of the
 * user.
 */
export function applyOomScore(
  { oomScoreAdjust }: ContainerSpec,
  base: number | undefined,
): readonly string[] {
  if (oomScoreAdjust === undefined && base === undefined) return [];
  const script = oomScoreAdjust === undefined ? USUAL_OOM_SCORE_SCRIPT : OOM_SCORE_SCRIPT;
  return ["/bin/sh", "-c", script, "waggle-oom-score", String(oomScoreOf(oomScoreAdjust, base))];
}

/**
 * Returns a command prefix that sets the ulimits of a task. It must come before the change of the
 * user.
 * @throws ExecutorError `spec-unsupported`.
 */
export async function applyUlimits(
  { ulimits = [] }: ContainerSpec,
  path: string,
): Promise<readonly string[]> {
  if (ulimits.length === 0) return [];
  return [await resolveCommand("prlimit", "/", path), ...ulimits.map(optionOf), "--"];
}

/**
 * Returns a command prefix that sets the host name in a new UTS namespace. It must come before the
 * change of the user.
 */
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
