// Published ports that lead to the tasks of a route without its password or allow list.
import { BlockList, isIPv6 } from "node:net";
import type { PortConfig, ServiceSpec } from "@waggle/swarm-state";
import { followsCompose, readRouteLabels } from "@waggle/swarm-state/internal";
import { invalid } from "../../errors.ts";

/** The target ports of a service that are open on purpose, with commas between them. */
const UNPROTECTED_PORTS_LABEL = "waggle.unprotected-ports";

const LOOPBACK = new BlockList();
LOOPBACK.addSubnet("127.0.0.0", 8);
LOOPBACK.addAddress("::1", "ipv6");

interface Bypass {
  readonly targetPort: number;
  /** Names the port, the protection and the route. */
  readonly text: string;
}

/** Whether only programs on the task's own machine can connect to the port. */
export function isLocal({ address }: PortConfig): boolean {
  return address !== undefined && LOOPBACK.check(address, isIPv6(address) ? "ipv6" : "ipv4");
}

/** The bypasses of a spec that its label does not allow. */
export function bypassesOf({ labels, endpoint }: ServiceSpec): Bypass[] {
  const allowed = allowedPortsOf(labels);
  const open = (endpoint?.ports ?? []).filter(
    (port) => port.protocol === "tcp" && !isLocal(port) && !allowed.includes(`${port.targetPort}`),
  );
  if (open.length === 0) return [];
  return readRouteLabels(labels).routes.flatMap(({ host, path, port, password, allow }) => {
    const protections = [password && "the password", allow && "the allow list"].filter(Boolean);
    if (protections.length === 0) return [];
    const skipped = `${protections.join(" and ")} of the route ${host}${path === "/" ? "" : path}`;
    return open
      .filter(({ targetPort }) => targetPort === port)
      .map(({ publishedPort, targetPort }) => {
        const name = publishedPort === 0 ? targetPort : `${publishedPort}:${targetPort}`;
        return { targetPort, text: `published port ${name} would bypass ${skipped}` };
      });
  });
}

/**
 * Refuses the bypasses of a spec. Those that `stored` has too may stay, so that a service from an
 * earlier release can still be scaled and rolled back.
 * @throws ControlError `invalid-argument`
 */
export function refuseBypasses(spec: ServiceSpec, stored?: ServiceSpec): void {
  const known = new Set(stored && bypassesOf(stored).map(({ text }) => text));
  const added = bypassesOf(spec).find(({ text }) => !known.has(text));
  if (added === undefined) return;
  const { targetPort, text } = added;
  const value = [...allowedPortsOf(spec.labels), targetPort].join(",");
  const [remove, allow] = followsCompose(spec)
    ? [
        `Replace it by \`expose: [${targetPort}]\``,
        `\`${UNPROTECTED_PORTS_LABEL}: "${value}"\` to \`deploy.labels\``,
      ]
    : ["Do not publish it", `the service label ${UNPROTECTED_PORTS_LABEL}=${value}`];
  throw invalid(
    `${text}. ${remove}: a route needs no published port. To keep it open to everyone, add ${allow}. Nothing was changed.`,
  );
}

function allowedPortsOf(labels: ServiceSpec["labels"]): string[] {
  return labels[UNPROTECTED_PORTS_LABEL]?.split(/[\s,]+/).filter((port) => port !== "") ?? [];
}
