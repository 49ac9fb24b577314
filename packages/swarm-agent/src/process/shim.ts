import { READ_START_TIME } from "./identity.ts";

/** The file descriptor in which the task's shell keeps the task's mount namespace open, if it has one. */
export const NAMESPACE_FD = 4;

/**
 * The shell script that starts the command of a task. Arguments: the task's folder, the command.
 *
 * The shell continues without the agent, waits for the command and saves its exit code. It writes these files:
 *
 *     shim   its own pid and start time, before anything else; fails if the file exists, so that a task cannot start twice
 *     pid    pid and start time of the command
 *     exit   the exit code
 *
 * Each file is written at once and ends with a line feed; without it the file is incomplete. Only the
 * command gets the stop signal. Others may send signals to the process group, which also reach the shell, so it traps them;
 * the command does not inherit these traps. The command runs in the foreground, since shells make background commands
 * ignore SIGINT. The shell would report a command that was ended by a signal in the task's output, so it has no output of
 * its own. When the command has ended, the remaining processes of its group are killed, as in a container.
 */
export const SHIM_SCRIPT: string = String.raw`
waggle_dir=$1; shift
trap : HUP INT QUIT USR1 USR2 PIPE ALRM TERM
set -C
${READ_START_TIME}
printf '%s %s\n' "$$" "$waggle_start" >"$waggle_dir/shim" || exit 125
exec 3>&2 2>/dev/null
(exec /bin/sh -c '
waggle_dir=$1; shift
${READ_START_TIME}
printf "%s %s\n" "$$" "$waggle_start" >"$waggle_dir/pid" || exit 125
unset waggle_dir waggle_start
exec "$@"
' waggle-task "$waggle_dir" "$@") 2>&3 3>&-
printf '%s\n' "$?" >"$waggle_dir/exit"
kill -s KILL 0
`;
