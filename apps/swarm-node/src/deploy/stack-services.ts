import type { Client, ServiceJson } from "@waggle/client";

/** Docker's label for the objects of a stack. Not imported, because commands start faster without `@waggle/swarm-state`. */
export const STACK_LABEL = "com.docker.stack.namespace";

/** The services of a stack, also of one that `docker stack deploy` has deployed. */
export function servicesOfStack(client: Client, name: string): Promise<ServiceJson[]> {
  return client.services.list({ filters: { label: `${STACK_LABEL}=${name}` } });
}
