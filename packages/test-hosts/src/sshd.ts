import { writeFileSync } from "node:fs";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { runCommand } from "./command.ts";
import { Daemon } from "./daemon.ts";
import { findProgram } from "./find-program.ts";
import type { Host } from "./host.ts";
import { COMMAND_TIMEOUT_MS } from "./limits.ts";

/** Variables of this process that commands get over ssh, also behind sudo. */
const PASSED_ON = ["WAGGLE_ELECTION_TIMEOUT", "WAGGLE_DISK_WARNING"];

/** `$1` is the host's folder, `$2` the Node of this process, which is the one that machines get. */
const PREPARE = `
set -e
for user in deploy guest; do
  id $user >/dev/null 2>&1 && userdel $user
  useradd --create-home --home-dir "$1/$user" --shell /bin/sh --password '*' $user
done
usermod --password '*' root
mkdir -p /etc/sudoers.d /run/sshd
printf 'Defaults !fqdn, env_keep += "${PASSED_ON.join(" ")}"\\ndeploy ALL=(ALL) NOPASSWD: ALL\\n' >/etc/sudoers.d/deploy
printf '127.0.0.1 localhost\\n127.0.1.1 %s\\n' "$(hostname)" >/etc/hosts
cp --remove-destination "$2" /usr/local/bin/node
`;

/** What {@link setUpSsh} has made. */
export interface SshAccess {
  /**
   * Variables for commands on the laptop: a home directory, and a PATH whose `ssh` has the key and
   * knows the servers.
   */
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Starts the sshd of a server again after a crash. */
  startSshd(server: Host): Promise<void>;
}

/**
 * Starts sshd on hosts that have `ownFiles`, and lets the laptop log in by their names: as `root`,
 * as `deploy`, who may use sudo, and as `guest`, who may not.
 * @throws TypeError if a server has the machine's `/etc`, whose users this would change.
 */
export async function setUpSsh(laptop: Host, servers: readonly Host[]): Promise<SshAccess> {
  const shared = servers.find(({ hasOwnFiles }) => !hasOwnFiles);
  if (shared !== undefined) {
    throw new TypeError(`name ${shared.name} in the option ownFiles; ssh was not set up`);
  }
  const inHome = (...path: string[]): string => join(laptop.directory, ...path);
  await mkdir(inHome("bin"));
  for (const key of ["key", "host-key"]) {
    await runCommand(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", inHome(key)]);
  }
  await writeFile(inHome("known_hosts"), `* ${await readFile(inHome("host-key.pub"), "utf8")}`);
  const config = [
    ...servers.map(({ name, address }) => `Host ${name}\n  HostName ${address}`),
    `Host *\n  IdentityFile ${inHome("key")}\n  UserKnownHostsFile ${inHome("known_hosts")}\n`,
  ];
  await writeFile(inHome("ssh_config"), config.join("\n"));
  // ssh takes its home directory from /etc/passwd, not from HOME.
  const wrapper = `#!/bin/sh\nexec ${findProgram("ssh") ?? "/usr/bin/ssh"} -F ${inHome("ssh_config")} "$@"\n`;
  writeFileSync(inHome("bin", "ssh"), wrapper, { mode: 0o755 });
  const passed = PASSED_ON.filter((name) => name in process.env).map(
    (name) => `${name}=${process.env[name]}`,
  );
  const settings = [
    ...[`HostKey=${inHome("host-key")}`, `AuthorizedKeysFile=${inHome("key.pub")}`],
    ...["StrictModes=no", "PidFile=none", "PasswordAuthentication=no"],
    "KbdInteractiveAuthentication=no",
    ...(passed.length === 0 ? [] : [`SetEnv=${passed.join(" ")}`]),
  ].flatMap((setting) => ["-o", setting]);
  const startSshd = async (server: Host): Promise<void> => {
    const logFile = join(server.directory, "sshd.log");
    await writeFile(logFile, "");
    await Daemon.start({
      what: `the sshd of ${server.name}`,
      argv: server.command(["/usr/sbin/sshd", "-D", "-e", "-f", "/dev/null", ...settings]),
      logFile,
      timeoutMs: COMMAND_TIMEOUT_MS,
      isReady: async () => (await readFile(logFile, "utf8")).includes("listening on 0.0.0.0"),
    });
  };
  await Promise.all(
    servers.map(async (server) => {
      await server.run(["sh", "-c", PREPARE, "sh", server.directory, process.execPath]);
      await startSshd(server);
    }),
  );
  const env = {
    HOME: laptop.directory,
    PATH: `${inHome("bin")}:${process.env["PATH"] ?? ""}`,
    XDG_CONFIG_HOME: undefined,
    // Short enough for the sockets of shared connections.
    XDG_RUNTIME_DIR: laptop.directory,
    SSH_AUTH_SOCK: undefined,
  };
  return { env, startSshd };
}
