import type { UsersPort } from "@waggle/engine-api";
import { authorityFingerprint, createJoinSecret, formatInvitation } from "@waggle/swarm-identity";
import { clusterOf, type View } from "@waggle/swarm-state";
import { type Clock, sleep } from "../../base/clock.ts";
import { managersOf, userAddresses } from "./addresses.ts";
import { hashSecret } from "./api-service.ts";
import { INVITATION_ADDRESSES_MAX, PORTS_WAIT_MS } from "./limits.ts";
import type { SessionSource } from "./sessions.ts";

const POLL_MS = 25;

/** Implements {@link UsersPort.invite}. */
export function inviteWith(manager: SessionSource, clock: Clock): UsersPort["invite"] {
  return async (store) => {
    const secret = createJoinSecret();
    const user = await store(hashSecret(secret));
    const view = (): View => manager.store.view();
    // The ports open with the first user.
    const isReady = (): boolean => view().index >= user.version && haveAllReported(view());
    for (let waitedMs = 0; waitedMs < PORTS_WAIT_MS && !isReady(); waitedMs += POLL_MS)
      await sleep(clock, POLL_MS);
    const authority = clusterOf(view())?.keys?.userAuthority;
    if (authority === undefined) {
      throw new Error(
        `user ${user.name} was stored, but this manager lags behind. Run: swarm-node user invite ${user.name}`,
      );
    }
    const addresses = userAddresses(view()).slice(0, INVITATION_ADDRESSES_MAX);
    const fingerprint = authorityFingerprint(authority.certificate);
    return { user, addresses, text: formatInvitation({ addresses, fingerprint, secret }) };
  };
}

function haveAllReported(view: View): boolean {
  return managersOf(view).every(
    ({ status, description }) => status.state !== "ready" || description?.userPorts !== undefined,
  );
}
