import type { Client, Volumes } from "@waggle/client";

/**
 * A client, or a copy of one whose `volumes` is a wrapper. A deployment needs none of the optional
 * methods of {@link Volumes}.
 */
export interface DeployClient extends Omit<Client, "volumes"> {
  readonly volumes: Volumes;
}
