import { chmod, mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Host } from "@waggle/test-hosts";

/** `deploy` is in the group `docker`, `guest` is not. */
const FILES = {
  passwd: ["root:x:0:0", "sshd:x:100:100", "deploy:x:1000:1000", "guest:x:1001:1001"]
    .map((user) => `${user}::/:/bin/sh\n`)
    .join(""),
  group: "root:x:0:\ndocker:x:900:deploy\nguests:x:901:guest\n",
};

const MOUNT = `mount --bind "$0/run" /run && mount --bind "$0/passwd" /etc/passwd &&
  mount --bind "$0/group" /etc/group && exec "$@"`;

/** A host with its own users and its own `/run`, so that a node can take its Docker socket. */
export interface Server {
  /** Its `/run`, as this process sees it. */
  readonly run: string;
  /** The start of a command that runs there as root. */
  readonly launcher: readonly string[];
}

export async function createServer(host: Host): Promise<Server> {
  const folder = join(host.directory, "server");
  const run = join(folder, "run");
  await mkdir(join(run, "sshd"), { recursive: true, mode: 0o755 });
  for (const [name, text] of Object.entries(FILES)) await writeFile(join(folder, name), text);
  const unshare = ["unshare", "--mount", "--propagation=slave"];
  return { run, launcher: host.command([...unshare, "sh", "-c", MOUNT, folder]) };
}

/**
 * Lets `deploy` log in. Returns the variables with which `docker` does that. Each connection gets
 * its own `sshd`.
 */
export async function allowSsh(host: Host, server: Server): Promise<Record<string, string>> {
  const folder = join(server.run, "ssh");
  await mkdir(folder);
  for (const name of ["host", "user"]) {
    await host.run(["ssh-keygen", "-q", "-ted25519", "-N", "", "-f", join(folder, name)]);
  }
  const sshd = [
    ...server.launcher,
    ...["/usr/sbin/sshd", "-i", "-f/dev/null", "-h/run/ssh/host", "-oStrictModes=no"],
    "-oAuthorizedKeysFile=/run/ssh/user.pub",
  ];
  const ssh = [
    ...["/usr/bin/ssh", "-F/dev/null", `-i${folder}/user`, `-oProxyCommand=${folder}/sshd`],
    ...["-oStrictHostKeyChecking=no", "-oUserKnownHostsFile=/dev/null", "-oLogLevel=error"],
  ];
  for (const [name, words] of Object.entries({ ssh, sshd })) {
    const line = words.map((word) => `'${word}'`).join(" ");
    await writeFile(join(folder, name), `#!/bin/sh\nexec ${line} "$@"\n`);
    await chmod(join(folder, name), 0o755);
  }
  return { DOCKER_HOST: `ssh://deploy@${host.address}`, PATH: `${folder}:${process.env["PATH"]}` };
}
