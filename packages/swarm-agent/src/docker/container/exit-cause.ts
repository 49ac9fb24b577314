import { withDeadline } from "@waggle/swarm-state/internal";
import { textAt } from "../../base/json.ts";
import { ExecutorError, textOf } from "../../errors.ts";
import type { EngineContext } from "../engine/client.ts";
import { jsonLines } from "../engine/connection.ts";
import type { Container } from "../engine/container.ts";
import { EngineError } from "../engine/errors.ts";
import { CALL_TIMEOUT_MS } from "../limits.ts";

/**
 * Whether the Engine remembers that the container ended, and that it got no signal. An Engine keeps
 * its last events, but not across its own restart, which also stops containers.
 * @param awaitsEvent - Whether to wait up to 2 s for an event that has not come yet.
 * @throws ExecutorError `temporary`.
 */
export async function hasExitedUnsignalled(
  { engine, clock }: EngineContext,
  { id, finishedAtMs }: Container,
  step: AbortSignal,
  awaitsEvent = true,
): Promise<boolean> {
  const filters = { type: ["container"], container: [id], event: ["kill", "die"] };
  // The Engine dates the event after its clean-up, which can take seconds.
  const until = awaitsEvent
    ? Math.ceil(Math.max(finishedAtMs, Date.now()) / 1_000) + 1
    : (Date.now() / 1_000).toFixed(3);
  const query = { filters, since: 1, until };
  const read = async (signal: AbortSignal): Promise<boolean> => {
    for await (const event of jsonLines(await engine.stream("GET", "/events", { query, signal }))) {
      return textAt(event, "Action") === "die";
    }
    return false;
  };
  try {
    return await withDeadline(clock, CALL_TIMEOUT_MS, read, step);
  } catch (cause) {
    step.throwIfAborted();
    if (cause instanceof EngineError && cause.status >= 400) return false;
    const message = `could not ask the Docker Engine how the container ended: ${textOf(cause)}`;
    throw new ExecutorError("temporary", message, { cause });
  }
}
