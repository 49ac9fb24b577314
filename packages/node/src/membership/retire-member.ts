import { type Clock, sleep } from "../base/clock.ts";
import { askAnyManager } from "../peer/rpc/ask-managers.ts";
import type { AuthorityAnswer, AuthorityClient } from "../protocols/certificates/calls.ts";
import { codeOf } from "../base/errors.ts";
import { ROLE_RETRY_MS } from "./limits.ts";
import type { Logger } from "../base/logger.ts";

/**
 * Asks the other managers to remove this node's member from the Raft group, until they have done it. That needs a quorum
 * without this node. Returns `undefined` if `signal` ends it first.
 */
export async function retireOwnMember(
  otherManagers: () => readonly AuthorityClient[],
  {
    clock,
    logger,
    signal,
  }: { readonly clock: Clock; readonly logger: Logger; readonly signal: AbortSignal },
): Promise<AuthorityAnswer | undefined> {
  while (!signal.aborted) {
    try {
      return await askAnyManager(otherManagers(), (other) => other["retire-member"](null));
    } catch (error) {
      // Only the code: the advice of a manager without a leader is wrong for this node.
      logger.debug("cannot rejoin the Raft group yet", { code: codeOf(error) });
      await sleep(clock, ROLE_RETRY_MS, { signal }).catch(() => undefined);
    }
  }
  return undefined;
}
