import { randomUUID } from "node:crypto";
import { listAt, textAt } from "../../base/json.ts";
import { textOf } from "../../errors.ts";
import { endpointsOf } from "../container/endpoints.ts";
import { engineNetworkName } from "../networks/engine-networks.ts";
import type { DockerDependencies } from "../dependencies.ts";
import type { ContainerEndpoint, PlainContainer } from "./list-attached.ts";
import type { AttachmentOptions } from "./types.ts";

type Dependencies = Pick<DockerDependencies, "engine" | "engineNetworks">;
type Host = Pick<AttachmentOptions, "networkAt">;

/**
 * Recreates the networks of stopped containers, which cannot start after `docker network prune` has
 * removed them, and connects the containers to them, which replaces the old network's id in their
 * settings.
 * @returns What failed, for each container.
 * @throws EngineError.
 */
export async function restoreNetworks(
  deps: Dependencies,
  host: Host,
  containers: readonly PlainContainer[],
): Promise<readonly string[]> {
  const idle = containers.flatMap((container) =>
    container.endpoints
      .filter(({ id, address }) => id === "" && address !== "")
      .map((endpoint) => ({ container, endpoint })),
  );
  if (idle.length === 0) return [];
  const answer = await deps.engine.call("GET", "/networks");
  const ids = new Map(listAt(answer).map((each) => [textAt(each, "Name"), textAt(each, "Id")]));
  const failures: string[] = [];
  for (const { container, endpoint } of idle) {
    const id = ids.get(engineNetworkName(endpoint.networkId));
    // A container that has never run knows its network by name.
    if (id !== undefined && [id, ""].includes(endpoint.engineNetworkId)) continue;
    await connect(deps, host, container.id, endpoint).catch((error: unknown) => {
      failures.push(`${container.name}: ${textOf(error)}`);
    });
  }
  return failures;
}

async function connect(
  { engine, engineNetworks }: Dependencies,
  host: Host,
  containerId: string,
  endpoint: ContainerEndpoint,
): Promise<void> {
  const network = await host.networkAt?.(endpoint);
  if (network === undefined) return;
  const holder = randomUUID();
  try {
    await engineNetworks.hold(holder, [network]);
    for (const { network: name, config } of endpointsOf([network], await engine.apiMinor())) {
      const body = { Container: containerId, EndpointConfig: { ...config, ...endpoint.settings } };
      await engine.call("POST", `/networks/${name}/connect`, { body });
    }
  } finally {
    await engineNetworks.release(holder, []);
  }
}
