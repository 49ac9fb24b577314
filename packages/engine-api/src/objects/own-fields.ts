// Docker's clients update a service by sending back the fields that they know. So they drop those
// that only Waggle has.
import type { PortConfig, ServiceSpec } from "@waggle/swarm-state";
import { executorFor } from "@waggle/swarm-state/internal";

/**
 * Restores the Waggle-only fields that the client dropped from a spec. A port keeps its bind
 * address with every client, because it would otherwise listen on all addresses. Other fields are
 * restored only for the docker command, since other clients may mean to remove them.
 */
export function restoreWaggleFields(
  posted: ServiceSpec,
  stored: ServiceSpec,
  userAgent = "",
): ServiceSpec {
  const endpoint = posted.endpoint && {
    ...posted.endpoint,
    ports: withAddresses(posted.endpoint.ports, stored.endpoint?.ports ?? []),
  };
  const { container } = posted.task;
  const { image, imageCopy, privileged, hostPid, devices, bundle } = stored.task.container;
  if (
    !userAgent.startsWith("Docker-Client/") ||
    executorFor(image) !== executorFor(container.image)
  ) {
    return { ...posted, endpoint };
  }
  const own = {
    ...(imageCopy?.image === container.image && { imageCopy }),
    ...(privileged !== undefined && { privileged }),
    ...(hostPid !== undefined && { hostPid }),
    ...(devices !== undefined && { devices }),
    ...(bundle !== undefined && { bundle }),
  };
  return { ...posted, endpoint, task: { ...posted.task, container: { ...container, ...own } } };
}

function withAddresses(posted: readonly PortConfig[], stored: readonly PortConfig[]): PortConfig[] {
  const unmatched = [...stored];
  return posted.map((port) => {
    if (port.address !== undefined) return port;
    const index = unmatched.findIndex((other) =>
      (["protocol", "targetPort", "publishedPort", "publishMode"] as const).every(
        (key) => other[key] === port[key],
      ),
    );
    const address = index === -1 ? undefined : unmatched.splice(index, 1)[0]?.address;
    return address === undefined ? port : { ...port, address };
  });
}
