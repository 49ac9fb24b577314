/** The port for metrics on each node. */
export const METRICS_PORT = 9377;
const NODES_PER_BLOCK = 250;

/** The subnet that is routed to the host of a crowd. */
export function subnetOf(crowd: number): string {
  return `10.${100 + crowd}.0.0/16`;
}

/** Each node has its own address, because overlay networks tell hosts apart by it. */
export function addressOf(crowd: number, node: number): string {
  return `10.${100 + crowd}.${Math.floor(node / NODES_PER_BLOCK)}.${(node % NODES_PER_BLOCK) + 1}`;
}
