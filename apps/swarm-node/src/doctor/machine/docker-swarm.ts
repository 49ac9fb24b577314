// Settings with which a node runs beside Docker Swarm, on the same Engine.
import type { InitRequestJson } from "@waggle/client";

/** The listen address beside Docker Swarm, whose managers use port 2377. */
export const LISTEN_BESIDE_DOCKER = "0.0.0.0:2378";

/** The UDP port of overlay networks, unless a swarm was created with another. */
export const DATA_PATH_PORT = 4789;

/** The address pool beside Docker Swarm, which takes its subnets from the start of 10.0.0.0/8. */
const POOL_BESIDE_DOCKER = "10.208.0.0/12";

/** The settings of a new swarm that cannot be changed later. */
export function initBesideDocker(dockerPort: number): InitRequestJson {
  return { DataPathPort: dockerPort + 1, DefaultAddrPool: [POOL_BESIDE_DOCKER] };
}
