import { setTimeout as sleep } from "node:timers/promises";
import { type ClientError, isClientError } from "@waggle/client";
import { isUnanswered } from "@waggle/client/internal";
import type { CliIo } from "../../../apps/swarm-node/src/io/cli-io.ts";
import { useCliTerms } from "../../../apps/swarm-node/src/io/cli-terms.ts";
import { DEPLOY_OUTAGE_MS_MAX, DEPLOY_RETRY_MS } from "../../../apps/swarm-node/src/limits.ts";

/** Repeats a call while the swarm has no leader, or its manager is gone. The call must be safe to repeat. */
export async function repeatWhileDown<T>(call: () => Promise<T>, io: CliIo): Promise<T> {
  let endMs: number | undefined;
  for (;;) {
    try {
      return await call();
    } catch (error) {
      if (io.signal.aborted || !isOutage(error) || performance.now() > (endMs ?? Infinity))
        throw error;
      if (endMs === undefined) io.err(`Trying again, because ${useCliTerms(error.message)}\n`);
      endMs ??= performance.now() + DEPLOY_OUTAGE_MS_MAX;
    }
    await sleep(DEPLOY_RETRY_MS, undefined, { signal: io.signal }).catch(() => undefined);
  }
}

function isOutage(error: unknown): error is ClientError {
  return isClientError(error) && (isUnanswered(error) || error.status >= 500);
}
