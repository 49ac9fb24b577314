import { type Client, isClientError } from "@waggle/client";
import { servicesOfStack } from "@waggle/client/internal";
import type { Deployed } from "@waggle/compose/stack";

/** What the swarm has of a stack. Its volumes count also when the stack was removed. */
export async function readDeployed(client: Client, name: string): Promise<Deployed> {
  const services = await servicesOfStack(client, name);
  const volumes = await client.volumes.list({ all: true }).catch((error: unknown) => {
    // The first releases had no pinned volumes.
    if (isClientError(error) && [404, 501].includes(error.status)) return [];
    throw error;
  });
  return { services: services.map(({ Spec }) => Spec), volumes };
}
