import type { Mount, PortConfig, Privileges, ServiceSpec, TaskSpec } from "@waggle/swarm-state";
import { executorFor, whyNoProcess } from "@waggle/swarm-state/internal";
import { EngineApiError, unimplemented } from "../errors.ts";

/** All but `none` mean the node's own log. */
const LOG_DRIVERS: readonly string[] = ["", "json-file", "local", "none"];

const LOG_OPTIONS: ReadonlyMap<string, RegExp> = new Map([
  ["max-size", /^[1-9]\d{0,11}[kmg]?b?$/i],
  ["max-file", /^[1-9]\d{0,3}$/],
]);

/**
 * Refuses a service of plain processes with settings that only containers support. Networks and
 * ingress ports are allowed.
 * @throws EngineApiError 501, or 400 for one without a command.
 */
export function refuseForProcess({ task, endpoint }: ServiceSpec): void {
  const { container, logDriver } = task;
  if (executorFor(container.image) !== "process") return;
  const refusal = whyNoProcess(container);
  if (refusal !== undefined) throw unimplemented(refusal);
  if (task.networks?.some(({ driverOptions }) => driverOptions !== undefined) === true) {
    throw unimplemented(
      'DriverOpts of networks are not supported for image "process": they are options of the Docker Engine',
    );
  }
  for (const mount of container.mounts ?? []) refuseMount(mount);
  refuseProfiles(container.privileges ?? {});
  const { engineNetwork = "host" } = container;
  if (engineNetwork !== "host") {
    throw unimplemented(
      `the network "${engineNetwork}" is not supported for image "process": use "host" or a network of the swarm`,
    );
  }
  if (!LOG_DRIVERS.includes(logDriver?.name ?? "")) {
    throw unimplemented(
      `log driver "${logDriver?.name}" is not supported for image "process": use "none", or omit it to read the output with docker service logs`,
    );
  }
  for (const [name, value] of Object.entries(logDriver?.options ?? {})) {
    const format = LOG_OPTIONS.get(name);
    if (format === undefined) {
      throw unimplemented(
        `log option "${name}" is not supported for image "process": use max-size and max-file`,
      );
    }
    if (!format.test(value)) throw new EngineApiError(400, `invalid log option ${name}: ${value}`);
  }
  refuseHostPorts(task, endpoint?.ports ?? []);
  if (container.command.length + container.args.length === 0) {
    throw new EngineApiError(400, 'image "process" needs a command: add one');
  }
}

/**
 * A process without networks listens on its node itself. So it can publish a port there only with
 * the same number. The scheduler then runs no two tasks with this port on one node.
 */
function refuseHostPorts({ networks = [] }: TaskSpec, ports: readonly PortConfig[]): void {
  const ofNode = ports.filter(({ publishMode }) => publishMode === "host");
  if (ofNode.length === 0) return;
  const reason = 'ports of mode "host" are not supported for image "process"';
  if (networks.length > 0 || ofNode.length < ports.length) {
    throw unimplemented(
      `${reason} together with networks of the swarm or ports of mode "ingress": publish all ports in mode "ingress"`,
    );
  }
  if (ofNode.some(({ address }) => address !== undefined)) {
    throw unimplemented(`${reason} with HostIP, because a process chooses its address itself`);
  }
  const renumbered = ofNode.find(({ targetPort, publishedPort }) => targetPort !== publishedPort);
  if (renumbered === undefined) return;
  const { targetPort } = renumbered;
  throw unimplemented(
    `${reason} with another number, because a process listens on its node itself: use target=${targetPort},published=${targetPort}`,
  );
}

function refuseMount({ bind = {}, tmpfs }: Mount): void {
  if (tmpfs?.options !== undefined) {
    throw unimplemented(
      'a tmpfs of image "process" has only a size and a mode: remove its options',
    );
  }
  const { propagation = "rprivate", readOnlyForceRecursive = false } = bind;
  if (!/^r?(?:private|slave)$/.test(propagation)) {
    throw unimplemented(
      `bind propagation "${propagation}" is not supported for image "process": use rprivate or rslave`,
    );
  }
  if (readOnlyForceRecursive) {
    throw unimplemented(
      'bind-recursive=readonly is not supported for image "process": mount each file system separately',
    );
  }
}

function refuseProfiles({ seccomp, appArmor, seLinux }: Privileges): void {
  if (seccomp === undefined && appArmor === undefined && seLinux === undefined) return;
  throw unimplemented(
    'settings of seccomp, AppArmor and SELinux are not supported for image "process", which has those of its node',
  );
}
