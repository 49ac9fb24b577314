import type { Client, ClientError, PinnedVolumeJson } from "@waggle/client";
import {
  type Environment,
  isOneOff,
  isUnanswered,
  type OutageRetryPolicy,
  retryDuringOutage,
  listStackServices,
} from "@waggle/client/internal";
import type { DeployedResources } from "@waggle/compose/stack";
import type { DeployEvent } from "./events.ts";
import { createHazardGate, type HazardGate } from "./hazards.ts";
import { DEPLOY_OUTAGE_MS_MAX, DEPLOY_RETRY_MS } from "./limits.ts";
import type { ApplyOptions } from "./options.ts";

/** The shared context of all steps of one deployment. */
export interface Deployment {
  readonly client: Client;
  readonly stack: string;
  /** Builds and plans, but uploads and changes nothing. */
  readonly dryRun: boolean;
  /** See `DeployOptions.withRegistryAuth`. */
  readonly withRegistryAuth?: boolean | undefined;
  readonly env: Environment;
  readonly signal: AbortSignal;
  readonly emit: (event: DeployEvent) => void;
  readonly requireAccepted: HazardGate;
}

export function createDeployment(client: Client, stack: string, options: ApplyOptions): Deployment {
  const { env = process.env, signal = new AbortController().signal, dryRun = false } = options;
  const emit = (event: DeployEvent): void => options.onEvent?.(event);
  return { client, stack, dryRun, env, signal, emit, requireAccepted: createHazardGate(options) };
}

/**
 * The retry policy of deployments. Every call is idempotent, so even status 500, after which the
 * swarm may have changed, is retried.
 */
const DEPLOY_OUTAGE: OutageRetryPolicy = {
  isOutage: (error) => isUnanswered(error) || error.status >= 500,
  outageMsMax: DEPLOY_OUTAGE_MS_MAX,
  retryMs: DEPLOY_RETRY_MS,
};

/**
 * Retries a call while the swarm has no leader or its manager is unreachable. The call must be
 * idempotent.
 */
export function repeatWhileDown<T>(
  { signal, emit }: Pick<Deployment, "signal" | "emit">,
  call: () => Promise<T>,
): Promise<T> {
  const onOutage = (error: ClientError): void => emit({ type: "retrying", error });
  return retryDuringOutage(DEPLOY_OUTAGE, { signal, onOutage }, call);
}

interface Deployed extends DeployedResources {
  readonly volumes: readonly PinnedVolumeJson[];
}

/**
 * Fetches the stack's deployed services, without one-off commands, and the volumes. Those are
 * included even if the stack was removed.
 */
export async function readDeployed({ client, stack }: Deployment): Promise<Deployed> {
  const services = (await listStackServices(client, stack)).filter((each) => !isOneOff(each));
  const volumes = await client.volumes.list({ all: true });
  return { services: services.map(({ Spec }) => Spec), volumes };
}
