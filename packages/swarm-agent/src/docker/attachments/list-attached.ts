import type { AttachedContainer } from "@waggle/swarm-state";
import { isObjectId } from "@waggle/swarm-state/internal";
import { at, entriesAt, listAt, textAt } from "../../base/json.ts";
import type { EngineClient } from "../engine/client.ts";
import { TASK_LABEL } from "../labels.ts";
import { engineNetworkName } from "../networks/engine-networks.ts";

/** The connection of a container to a network of the swarm. */
export interface ContainerEndpoint {
  readonly networkId: string;
  /**
   * The address that the container was created or connected with. It stays while the container is
   * stopped.
   */
  readonly address: string;
  /** Empty while the container does not run. Each start gives a new id. */
  readonly id: string;
  readonly mac: string;
  /** The Engine's id of the network when the container last ran or was connected. May be empty. */
  readonly engineNetworkId: string;
  /** What the user has set besides the address, as fields of `EndpointSettings`. */
  readonly settings: object;
}

/** A container that is not a task. */
export interface PlainContainer extends AttachedContainer {
  readonly endpoints: readonly ContainerEndpoint[];
  /**
   * Whether it is also in a network that a user created in the Engine. Only the Engine knows the
   * names there.
   */
  readonly hasLocalNames: boolean;
}

/** Lists the containers that are not tasks, including stopped ones. */
export async function listPlainContainers(
  engine: EngineClient,
  signal?: AbortSignal,
): Promise<readonly PlainContainer[]> {
  const answer = await engine.call("GET", "/containers/json", { query: { all: 1 }, signal });
  return listAt(answer)
    .filter((item) => at(item, "Labels", TASK_LABEL) === undefined)
    .map((item) => ({
      id: textAt(item, "Id"),
      name: nameOf(item),
      // A created container counts as running, so that its DNS names resolve as soon as it starts.
      isStopped: !["created", "running", "paused"].includes(textAt(item, "State")),
      endpoints: entriesAt(item, "NetworkSettings", "Networks").flatMap(readEndpoint),
      hasLocalNames: entriesAt(item, "NetworkSettings", "Networks").some(
        (entry) => entry[0] !== "bridge" && readEndpoint(entry).length === 0,
      ),
    }));
}

/** The container's own name, without link aliases such as `/other/link`. */
function nameOf(item: unknown): string {
  const names = listAt(item, "Names").map((name) => String(name).slice(1));
  return names.find((name) => !name.includes("/")) ?? "";
}

function readEndpoint([name, settings]: readonly [string, unknown]): ContainerEndpoint[] {
  const prefix = engineNetworkName("");
  const networkId = name.slice(prefix.length);
  if (!name.startsWith(prefix) || !isObjectId(networkId)) return [];
  return [
    {
      networkId,
      address: textAt(settings, "IPAMConfig", "IPv4Address"),
      id: textAt(settings, "EndpointID"),
      mac: textAt(settings, "MacAddress"),
      engineNetworkId: textAt(settings, "NetworkID"),
      settings: Object.fromEntries(
        ["Links", "DriverOpts", "GwPriority"].map((field) => [field, at(settings, field)]),
      ),
    },
  ];
}
