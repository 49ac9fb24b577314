import type { Client, Networks, Volumes } from "@waggle/client";

/**
 * A client, or a copy of one whose `networks` or `volumes` is a wrapper. A deployment needs none of
 * the optional methods of {@link Volumes}.
 */
export interface DeployClient extends Omit<Client, "networks" | "volumes"> {
  readonly networks: Networks;
  readonly volumes: Volumes;
}
