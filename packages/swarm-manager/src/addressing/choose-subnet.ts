import type { AddressPool } from "@waggle/swarm-state";
import { parseSubnet, type Subnet } from "./ipv4.ts";

/**
 * The first subnet of the pool without a conflict, or undefined if there is none.
 * @param findObstacle - Returns a subnet that overlaps a candidate and must be avoided.
 */
export function chooseSubnet(
  pool: AddressPool,
  findObstacle: (candidate: Subnet) => Subnet | undefined,
): Subnet | undefined {
  const size = 2 ** (32 - pool.networkBits);
  for (const text of pool.subnets) {
    const outer = parseSubnet(text);
    if (outer === undefined) continue;
    for (let first = outer.first; first + size <= outer.first + outer.size;) {
      const candidate: Subnet = { first, size, prefixLength: pool.networkBits };
      const obstacle = findObstacle(candidate);
      if (obstacle === undefined) return candidate;
      // Continue after the overlapping subnet, however large it is.
      first = Math.ceil((obstacle.first + obstacle.size) / size) * size;
    }
  }
  return undefined;
}
