import { withDeadline } from "@waggle/swarm-state/internal";
import type { Clock } from "../../clock.ts";
import type { CallWebhook } from "../../ports/webhook.ts";
import { durationText } from "../../rules/words.ts";
import { ALERT_SHORT_TEXT_MAX, WEBHOOK_ANSWER_MS } from "./limits.ts";

interface Sender {
  readonly clock: Clock;
  readonly callWebhook: CallWebhook;
  readonly signal?: AbortSignal;
}

/** The statuses with which a receiver refuses the content of a request. */
const REFUSALS = [400, 413, 422];

/**
 * Posts a message, or without one sends a sign of life. Returns the status of success. An error has no part of the URL,
 * and nothing of the answer, which can quote the URL.
 */
export async function deliver(sender: Sender, url: string, body?: string): Promise<number> {
  let status = 0;
  for (const json of body === undefined ? [body] : formsOf(body)) {
    status = await call(sender, { url, json });
    if (status >= 200 && status < 300) return status;
    if (!REFUSALS.includes(status)) break;
  }
  const advice = status >= 300 && status < 400 ? ". Set the URL to which it redirects" : "";
  throw new Error(`the receiver answered with the status ${status}${advice}`);
}

/** Google Chat refuses fields that it does not know, and Discord refuses long texts. */
function formsOf(body: string): Set<string> {
  const { text } = JSON.parse(body) as { text: string };
  const start = text.slice(0, text.lastIndexOf("\n", ALERT_SHORT_TEXT_MAX));
  const short = text.length > ALERT_SHORT_TEXT_MAX ? `${start}\n…\n\`\`\`` : text;
  return new Set([body, JSON.stringify({ text }), JSON.stringify({ text: short })]);
}

function call(sender: Sender, request: Parameters<CallWebhook>[0]): Promise<number> {
  const attempt = (signal: AbortSignal): Promise<number> =>
    sender.callWebhook(request, signal).catch((error: unknown) => {
      if (signal.aborted)
        throw new Error(`the receiver did not answer within ${durationText(WEBHOOK_ANSWER_MS)}`);
      const { code = "no code" } = error as { code?: string };
      throw new Error(`the request failed (${code})`);
    });
  return withDeadline(sender.clock, WEBHOOK_ANSWER_MS, attempt, sender.signal);
}
