import { orTimeout } from "@waggle/swarm-state/internal";
import type { Clock } from "../base/clock.ts";
import type { NodeContext } from "../base/context.ts";
import { NodeError } from "../base/errors.ts";
import type { IdentityStore } from "../base/identity/identity-store.ts";
import type { RunningManager } from "../manager/manager.ts";
import { ownPeer } from "../protocols/certificates/own-certificate.ts";
import {
  CertificateRenewer,
  type CertificateRenewerOptions,
} from "../protocols/certificates/renewer.ts";
import { JOIN_TIMEOUT_MS } from "../protocols/limits.ts";

/** Creates the renewer of a member's certificate. A manager can get it from its own CA. */
export function createRenewer(
  context: NodeContext,
  options: Pick<CertificateRenewerOptions, "identity" | "remote" | "signal">,
  ownManager: () => RunningManager | undefined,
): CertificateRenewer {
  return new CertificateRenewer({
    ...context,
    ...options,
    isCutOff: () => ownManager()?.hasLeader() === false,
    local: () => {
      const [manager, identity] = [ownManager(), options.identity.current];
      if (manager?.certificates.trustOf(identity.nodeId) === undefined) return [];
      return [manager.authorityFor(ownPeer(identity, context.platform.clock.now()) ?? "new")];
    },
  });
}

/** Waits until the first manager has created the swarm's objects, its CA and its certificate. */
export async function untilCertified(identity: IdentityStore, clock: Clock): Promise<void> {
  const certified = new Promise<void>((resolve) =>
    identity.subscribe(({ credentials }) => credentials && resolve()),
  );
  if ((await orTimeout(clock, JOIN_TIMEOUT_MS, certified)) === "timeout") {
    throw new NodeError("timeout", "the new swarm was not ready in time");
  }
}
