import type { EndpointSpec, PortConfig, Service, View } from "@waggle/swarm-state";
import { parseIpv4, parseIpv6, portKey } from "@waggle/swarm-state/internal";
import { ControlError, invalid } from "../../errors.ts";

const PORT_MAX = 65_535;

/**
 * Checks an endpoint spec on its own.
 * @throws ControlError `invalid-argument` with Docker's text.
 */
export function validateEndpoint(endpoint: EndpointSpec | undefined): void {
  if (endpoint === undefined) return;
  const published = new Set<string>();
  for (const port of endpoint.ports) {
    validatePort(port);
    validateAddress(port);
    if (endpoint.mode === "dnsrr" && port.publishMode === "ingress") {
      throw invalid("EndpointSpec: port published with ingress mode can't be used with dnsrr mode");
    }
    if (port.publishedPort === 0) continue;
    const key = `${port.address ?? ""} ${port.publishedPort}/${port.protocol}`;
    if (published.has(key)) throw invalid("EndpointSpec: duplicate published ports provided");
    published.add(key);
  }
}

/**
 * Rejects SCTP ports, which the load balancers do not forward. Releases before 0.2.0 stored such
 * a port, so a service may keep one that it has.
 * @throws ControlError `unimplemented`
 */
export function validateProtocols(
  endpoint: EndpointSpec | undefined,
  before: EndpointSpec | undefined,
): void {
  const targetsOf = ({ ports }: Pick<EndpointSpec, "ports"> = { ports: [] }): number[] =>
    ports
      .filter(({ protocol, publishMode }) => protocol === "sctp" && publishMode === "ingress")
      .map(({ targetPort }) => targetPort);
  const known = new Set(targetsOf(before));
  const added = targetsOf(endpoint).find((port) => !known.has(port));
  if (added === undefined) return;
  throw new ControlError(
    "unimplemented",
    `port ${added}/sctp is not supported in mode "ingress": publish it in mode "host". Nothing was changed.`,
  );
}

function validatePort({ targetPort, publishedPort }: PortConfig): void {
  if (targetPort < 1 || targetPort > PORT_MAX) {
    throw invalid(`EndpointSpec: invalid target port ${targetPort}`);
  }
  if (publishedPort < 0 || publishedPort > PORT_MAX) {
    throw invalid(`EndpointSpec: invalid published port ${publishedPort}`);
  }
}

function validateAddress({ address, publishMode }: PortConfig): void {
  if (address === undefined) return;
  if ((parseIpv4(address) ?? parseIpv6(address)) === undefined) {
    throw invalid(`EndpointSpec: HostIP ${JSON.stringify(address)} is not an IP address`);
  }
  if (publishMode !== "host") {
    throw invalid(
      `EndpointSpec: a port in mode "ingress" opens on all addresses: use mode "host" to open it only on ${address}`,
    );
  }
}

/**
 * Checks that no other service publishes the same ports. An ingress port conflicts with every other
 * use; host ports conflict only with ingress ports. Call it in the transaction that writes the
 * service.
 * @throws ControlError
 * `invalid-argument`
 */
export function validatePortsFree(
  view: View,
  endpoint: EndpointSpec | undefined,
  serviceId: string | undefined,
): void {
  for (const port of endpoint?.ports ?? []) {
    if (port.publishedPort === 0) continue;
    for (const other of view.listBy("service", "port", portKey(port))) {
      if (other.id !== serviceId) refuseOverlap(port, other);
    }
  }
}

function refuseOverlap(wanted: PortConfig, other: Service): void {
  const ports = other.endpoint?.ports ?? other.spec.endpoint?.ports ?? [];
  const taken = ports.find((port) => portKey(port) === portKey(wanted));
  if (taken === undefined) return;
  if (wanted.publishMode === "host" && taken.publishMode === "host") return;
  const use = taken.publishMode === "ingress" ? "an ingress port" : "a host-published port";
  throw invalid(
    `port '${wanted.publishedPort}' is already in use by service '${other.spec.name}' (${other.id}) as ${use}`,
  );
}
