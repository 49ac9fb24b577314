// The programs that a test finds in its PATH.
import { partsOf } from "./needs.ts";

const names = (text: string): string[] => text.trim().split(/\s+/);

/** Node, npm, git, and the programs that both a bare Linux and macOS have. */
const BASIC_PROGRAMS = names(`
  node npm npx git
  awk base64 basename bash cat chgrp chmod chown cksum cmp comm cp cut date dd df diff dirname du
  echo env expr false find grep gunzip gzip head id kill ln ls mkdir mkfifo mktemp mv nice nohup od
  paste printenv printf pwd readlink realpath rm rmdir sed seq sh sleep sort stat stty sync tail tar
  tee test touch tr true tty uname uniq wc which whoami xargs yes
`);
// Without `/proc`, nodes and tests ask `ps`. A bare Linux does not have it.
if (process.platform !== "linux") BASIC_PROGRAMS.push("ps");
// Only a node of root needs it, to run a process as another user.
if (process.getuid?.() === 0) BASIC_PROGRAMS.push("setpriv");

/**
 * The programs that come with a need: in the same package, or in one that it depends on. `root`
 * implies Linux, so it has more of coreutils, util-linux and the C library.
 */
const COMPANIONS: Readonly<Record<string, readonly string[]>> = {
  root: names(`
    chroot fallocate findmnt flock getent ldd losetup lsns md5sum mknod mount mountpoint nproc
    nsenter pivot_root prlimit script setsid sha256sum su timeout truncate umount unshare
  `),
  chromium: ["findmnt"],
  containerd: ["containerd-shim-runc-v2"],
  "docker-27": ["docker"],
  dockerd: names("apparmor_parser docker-buildx docker-init docker-proxy modprobe unpigz xz"),
  firewalld: ["firewall-cmd"],
  ip: ["bridge", "nstat"],
  iptables: ["iptables", "ip6tables", "iptables-legacy", "ip6tables-legacy"].flatMap((name) =>
    ["", "-restore", "-save"].map((suffix) => name + suffix),
  ),
  mount: ["umount"],
  pebble: ["pebble"],
  postgres: ["pg_dump", "psql"],
  ps: ["pgrep", "sysctl"],
  "redis-server": ["redis-cli"],
  sshd: names("chpasswd ssh ssh-keygen useradd userdel usermod"),
  systemd: ["journalctl", "systemctl", "systemd-notify"],
};

/** Returns the names of the programs for a test with these tags. */
export function allowedPrograms(tags: readonly string[]): Set<string> {
  const needs = [...tags, ...tags.flatMap(partsOf)];
  return new Set([...BASIC_PROGRAMS, ...needs, ...needs.flatMap((need) => COMPANIONS[need] ?? [])]);
}
