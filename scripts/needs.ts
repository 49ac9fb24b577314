// What tests and stages need of the machine. A test names its needs as tags:
// `test("…", { tags: ["serf"] }, …)`. It finds no other programs: see test-path.ts.
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { findProgram } from "../packages/test-hosts/src/find-program.ts";
import { findPostgres } from "../packages/test-hosts/src/postgres.ts";
import { missingInKernel } from "../packages/test-hosts/src/requirements.ts";
import { NEW_ENGINE_FOLDER, POSTGRES_18_FOLDER } from "./check-folders.ts";

/** Something that this machine does not have. */
export interface Missing {
  readonly name: string;
  /** How to get it. */
  readonly remedy: string;
}

/** The Debian package of each program. */
const PROGRAMS: Readonly<Record<string, string>> = {
  apache2: "apache2-bin",
  bash: "bash",
  busybox: "busybox-static",
  caddy: "caddy",
  cc: "gcc",
  chromium: "chromium",
  conntrack: "conntrack",
  containerd: "containerd",
  curl: "curl",
  "dbus-daemon": "dbus-daemon",
  dnsmasq: "dnsmasq-base",
  dnsperf: "dnsperf",
  docker: "docker.io",
  "docker-registry": "docker-registry",
  dockerd: "docker.io",
  etcd: "etcd-server",
  etcdctl: "etcd-client",
  firewalld: "firewalld",
  fish: "fish",
  flock: "util-linux",
  h2load: "nghttp2-client",
  haproxy: "haproxy",
  hostname: "hostname",
  htpasswd: "apache2-utils",
  ip: "iproute2",
  iperf3: "iperf3",
  iptables: "iptables",
  jq: "jq",
  keepalived: "keepalived",
  "mkfs.ext4": "e2fsprogs",
  mount: "mount",
  nft: "nftables",
  nginx: "nginx",
  "nginx-stream": "libnginx-mod-stream",
  nsenter: "util-linux",
  openssl: "openssl",
  "pebble-challtestsrv": "pebble",
  postgres: "postgresql",
  prlimit: "util-linux",
  prometheus: "prometheus",
  "prometheus-node-exporter": "prometheus-node-exporter",
  promtool: "prometheus",
  ps: "procps",
  python3: "python3",
  "redis-server": "redis-server",
  restic: "restic",
  runc: "runc",
  script: "bsdutils",
  serf: "serf",
  setpriv: "util-linux",
  ss: "iproute2",
  sshd: "openssh-server",
  sudo: "sudo",
  systemd: "systemd",
  "systemd-analyze": "systemd",
  tc: "iproute2",
  tcpdump: "tcpdump",
  ufw: "ufw",
  unshare: "util-linux",
  wg: "wireguard-tools",
  "wireguard-go": "wireguard-go",
  wrk: "wrk",
  zsh: "zsh",
};

/** Programs from conda-forge, which Debian does not have, or has in too old a release. */
const CONDA_PROGRAMS: readonly string[] = ["docker-compose", "rclone", "traefik", "weed"];

/** The packages of conda-forge that have another name than the need. */
const CONDA_PACKAGES: Readonly<Record<string, string>> = {
  "docker-27": "docker-cli",
  weed: "seaweedfs",
};

/** Where those are that the PATH does not have. */
const FILES: Readonly<Record<string, string | undefined>> = {
  chromium: process.env["CHROMIUM"],
  "nginx-stream": "/usr/lib/nginx/modules/ngx_stream_module.so",
  postgres: findPostgres(),
  "postgres-18": `${POSTGRES_18_FOLDER}/bin/postgres`,
  sshd: "/usr/sbin/sshd",
  systemd: "/usr/lib/systemd/systemd",
};

/** The programs with which a node of root sets up its networks. */
const NETWORK_PROGRAMS = ["conntrack", "iptables", "nft", "ss", "wg", "wireguard-go"];

/** Needs that consist of others. They include `missingForHosts` of `@waggle/test-hosts`. */
const GROUPS: Readonly<Record<string, readonly string[]>> = {
  hosts: [
    "root",
    "ip",
    "nsenter",
    "unshare",
    "hostname",
    "namespaces",
    "busybox",
    "curl",
    "ps",
    ...NETWORK_PROGRAMS,
  ],
  engines: ["hosts", "dockerd", "docker", "containerd", "runc"],
  pebble: ["pebble-challtestsrv", "openssl", "curl"],
  registry: ["engines", "docker-registry", "htpasswd"],
};

export const NEEDS: readonly string[] = [
  "root",
  "docker-27",
  "new-engine",
  "postgres-18",
  ...Object.keys(GROUPS),
  ...Object.keys(PROGRAMS),
  ...CONDA_PROGRAMS,
];

/** Whether tests get the Engine that `.ci/install` has fetched. */
function hasNewEngine(): boolean {
  return findProgram("dockerd")?.startsWith(NEW_ENGINE_FOLDER) === true;
}

/** With `CI` set, anything that is missing is a failure. */
export const isCi: boolean = (process.env["CI"] ?? "") !== "";

const remedies = new Map<string, string | undefined>();

/** What this machine does not have of these needs, each once. */
export function findMissing(needs: readonly string[]): Missing[] {
  return [...new Set(needs.flatMap(partsOf))].flatMap((name) => {
    if (!remedies.has(name)) remedies.set(name, findRemedy(name));
    const remedy = remedies.get(name);
    return remedy === undefined ? [] : [{ name, remedy }];
  });
}

/** The packages of all programs that are missing. */
export function missingPackages(source: "debian" | "conda-forge"): string[] {
  if (source === "conda-forge") {
    const missing = findMissing([...CONDA_PROGRAMS, "docker-27"]);
    return missing.map(({ name }) => CONDA_PACKAGES[name] ?? name);
  }
  return [...new Set(findMissing(Object.keys(PROGRAMS)).map(({ name }) => PROGRAMS[name]!))];
}

/** The files of the programs that this machine has. */
export function findInstalledPrograms(): string[] {
  const names = [...Object.keys(PROGRAMS), ...CONDA_PROGRAMS, "docker-buildx", "postgres-18"];
  return names.flatMap((name) => locate(name) ?? []);
}

function locate(name: string): string | undefined {
  const file = FILES[name];
  if (file === undefined) return findProgram(name);
  return existsSync(file) ? file : undefined;
}

/** Resolves a group to the needs that it consists of. */
export function partsOf(need: string): readonly string[] {
  return GROUPS[need]?.flatMap(partsOf) ?? [need];
}

/** Returns undefined if the machine has it. */
function findRemedy(name: string): string | undefined {
  if (name === "root") {
    const isRoot = process.platform === "linux" && process.getuid?.() === 0;
    return isRoot ? undefined : "run the tests as root on Linux";
  }
  // Only root can find out, with these programs.
  if (name === "namespaces") {
    return findMissing(["root", "ip", "unshare"]).length === 0 ? missingInKernel() : undefined;
  }
  if (name === "docker-27") {
    const { stdout } = spawnSync("docker", ["--version"], { encoding: "utf8" });
    const isNew = Number(/version (\d+)/.exec(stdout)?.[1]) >= 27;
    return isNew ? undefined : "micromamba install -c conda-forge docker-cli";
  }
  if (name === "new-engine") {
    return hasNewEngine()
      ? undefined
      : "run .ci/install as root, and then the tests with `npm test`";
  }
  if (name === "postgres-18") return locate(name) === undefined ? "run .ci/install" : undefined;
  if (CONDA_PROGRAMS.includes(name)) {
    return findProgram(name) === undefined
      ? `micromamba install -c conda-forge ${CONDA_PACKAGES[name] ?? name}`
      : undefined;
  }
  const debianPackage = PROGRAMS[name];
  if (debianPackage === undefined) throw new RangeError(`no such need: ${name}`);
  return locate(name) === undefined ? `apt-get install ${debianPackage}` : undefined;
}
