/** One-off commands in a swarm. Each one costs an entry of the log for each renewal. */
export const ONE_OFFS_MAX = 100;
