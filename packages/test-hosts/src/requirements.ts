import { spawnSync } from "node:child_process";
import { findProgram } from "./find-program.ts";

/** Programs, and the Debian package of each. */
const FOR_NETWORK = { ip: "iproute2", nsenter: "util-linux", hostname: "hostname" };
const FOR_ENGINES = {
  dockerd: "docker.io",
  docker: "docker-cli",
  containerd: "containerd",
  runc: "runc",
  iptables: "iptables",
};
const FOR_REGISTRIES = { "docker-registry": "docker-registry", htpasswd: "apache2-utils" };

const DEVICES = [
  ["bridges", "link add probe1 type bridge"],
  ["virtual cables (veth)", "link add probe2 type veth peer name probe3"],
  ["VXLAN", "link add probe4 type vxlan id 1 dstport 4789"],
] as const;

export interface HostsNeeds {
  /** Docker Engines. */
  readonly engines: boolean;
  /** `startRegistry()`. Default: false. */
  readonly registry?: boolean;
  /** Other programs that run on the hosts, and the Debian package of each. Default: none. */
  readonly programs?: Readonly<Record<string, string>>;
}

/**
 * Why this machine cannot run test hosts, in one sentence without a full stop; undefined if it can.
 */
export function missingForHosts(needs: HostsNeeds): string | undefined {
  if (process.platform !== "linux") {
    return `test hosts need Linux, and this is ${process.platform}`;
  }
  if (process.getuid?.() !== 0) return "test hosts need root: run this as root";
  return missingPrograms(needs) ?? missingInKernel();
}

function missingPrograms({ engines, registry = false, programs }: HostsNeeds): string | undefined {
  const needed = {
    ...FOR_NETWORK,
    ...(engines ? FOR_ENGINES : {}),
    ...(registry ? FOR_REGISTRIES : {}),
    ...programs,
  };
  const absent = Object.entries(needed).filter(([program]) => findProgram(program) === undefined);
  if (absent.length === 0) return undefined;
  const packages = new Set(absent.map(([, name]) => name));
  // `docker.io` also installs the Docker CLI, which is not a separate package on every release.
  if (packages.has("docker.io")) packages.delete("docker-cli");
  const names = absent.map(([program]) => program).join(", ");
  return `test hosts need ${names}: apt-get install ${[...packages].join(" ")}`;
}

/**
 * Why the kernel cannot run test hosts; undefined if it can. Creates each kind of device in a
 * temporary network namespace.
 */
export function missingInKernel(): string | undefined {
  const input = DEVICES.map(([, line]) => `${line}\n`).join("");
  const probe = spawnSync("unshare", ["--net", "ip", "-batch", "-"], { input, encoding: "utf8" });
  if (probe.status === 0) return undefined;
  const reason = probe.stderr.trim().split("\n")[0] ?? "";
  const failedLine = /Command failed -:(\d+)/.exec(probe.stderr)?.[1];
  const device = DEVICES[Number(failedLine) - 1];
  return device === undefined
    ? `test hosts need network namespaces, and this machine refuses them: ${reason}`
    : `test hosts need ${device[0]}, and this kernel refuses them: ${reason}`;
}
