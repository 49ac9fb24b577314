import { refusal } from "../errors.ts";

/** The unit in which the executor for processes creates the control groups of tasks. */
export const TASKS_UNIT = "waggle-tasks.service";

/** The first line of units written by this program. Others are not changed. */
export const UNIT_MARK = "# Written by `swarm-node systemd install`, which replaces it.";

export interface UnitOptions {
  /** The command that starts the node, with absolute paths. */
  readonly command: readonly string[];
  /**
   * The target that includes the node: `multi-user.target` for the system, `default.target` for a
   * user.
   */
  readonly target: "multi-user.target" | "default.target";
}

/** Returns the systemd unit of a node. @throws NodeError `invalid-argument` */
export function renderUnit({ command, target }: UnitOptions): string {
  const systemdRun = target === "default.target" ? "systemd-run --user" : "systemd-run";
  // `env` would read a path that contains "=" as a variable assignment.
  const env = command[0]?.includes("=") === true ? [] : ["/usr/bin/env"];
  return `${UNIT_MARK}
# To change it, use \`systemctl edit\`, or install it again with other options.
[Unit]
Description=Waggle swarm node
Wants=network-online.target
After=network-online.target docker.service

[Service]
Type=notify
# The node runs the program systemd-notify when it is ready.
NotifyAccess=all
# Tasks with limits get control groups in a unit of their own. In this one, they would keep the node from starting again.
ExecStartPre=-${systemdRun} --quiet --collect --unit=${TASKS_UNIT} --property=Delegate=yes --property=OOMPolicy=continue \\
  --property=KillMode=process --property=TasksMax=infinity sleep infinity
# SELinux lets systemd start only files that are labelled as programs. env is one, and may start a Node in any folder.
ExecStart=${[...env, ...command].map(quoteArgument).join(" ")}
SyslogIdentifier=node
# Tasks continue while the node is stopped. The next start finds them.
KillMode=process
# A task that runs out of memory does not stop the node.
OOMPolicy=continue
# With control groups of version 1, those of tasks are below the node's.
Delegate=yes
Restart=on-failure
RestartSec=2
# Exit code 2: the options are wrong. A restart does not change that.
RestartPreventExitStatus=2
TimeoutSec=5min
# These limits include the tasks.
LimitNOFILE=1048576
LimitNPROC=infinity
TasksMax=infinity

[Install]
WantedBy=${target}
`;
}

/** Gives a new unit the options that the node has in the installed one, if there is one. */
export function withOptionsOf(installed: string | undefined, unit: string): string {
  const start = /^(ExecStart=.*? run)( "?--.*)$/m;
  const options = start.exec(installed ?? "")?.[2];
  return unit.replace(start, (line, program: string) => (options ? program + options : line));
}

/** Sets an option of the node, such as `--listen-addr=eth1`. */
export function withOption(unit: string, option: string): string {
  const existingOption = new RegExp(` "?${option.slice(0, option.indexOf("="))}=\\S*`, "g");
  return unit.replace(
    /^ExecStart=.*$/m,
    (line) => `${line.replace(existingOption, "")} ${quoteArgument(option)}`,
  );
}

/** Adds or removes an option without a value, such as `--hold-upgrade`. */
export function withFlag(unit: string, flag: string, isSet: boolean): string {
  return unit.replace(/^ExecStart=.*$/m, (line) => {
    const words = line.split(" ");
    if (words.includes(flag) === isSet) return line;
    return (isSet ? [...words, flag] : words.filter((word) => word !== flag)).join(" ");
  });
}

/** Whether the node of a unit has its socket in this data directory. */
export function hasUsualSocket(unit: string, dataDirectory: string): boolean {
  const option = quoteArgument(`--data-dir=${dataDirectory}`);
  return unit.replaceAll("\n", " ").includes(` ${option} `) && !unit.includes("--socket=");
}

/** Quotes an argument for `ExecStart`, in which systemd replaces `%` and `$`. */
function quoteArgument(text: string): string {
  if (text.includes("\r")) {
    throw refusal(
      `${JSON.stringify(text)} contains a carriage return, probably from a file with Windows line ends. Nothing was changed.` +
        " Remove it.",
    );
  }
  const expanded = text.replaceAll("%", "%%").replaceAll("$", "$$$$");
  if (/^[\w./:@%$+,=-]+$/.test(expanded)) return expanded;
  // systemd reads the escapes of JSON, also those of control characters.
  return JSON.stringify(expanded);
}
