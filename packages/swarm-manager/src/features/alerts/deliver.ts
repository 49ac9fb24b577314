import { withDeadline } from "@waggle/swarm-state/internal";
import type { Clock } from "../../clock.ts";
import type { CallWebhook } from "../../ports/webhook.ts";
import { durationText } from "../../rules/format.ts";
import { ALERT_SHORT_TEXT_MAX, WEBHOOK_TIMEOUT_MS } from "./limits.ts";

interface Sender {
  readonly clock: Clock;
  readonly callWebhook: CallWebhook;
  readonly signal?: AbortSignal;
}

/** The statuses with which a receiver refuses the content of a request. */
const REFUSALS = [400, 413, 422];

/**
 * Posts a message, or a heartbeat if there is no body. Returns the successful HTTP status. Errors
 * contain neither the URL nor the response, which can quote the URL.
 */
export async function deliver(sender: Sender, url: string, body?: string): Promise<number> {
  let status = 0;
  const forms = body === undefined ? [undefined] : formsOf(body);
  for (const json of forms) {
    status = await call(sender, { url, json });
    if (status >= 200 && status < 300) return status;
    if (!REFUSALS.includes(status)) break;
  }
  const isRedirect = status >= 300 && status < 400;
  const advice = isRedirect ? ". Set the URL to which it redirects" : "";
  throw new Error(`the receiver answered with the status ${status}${advice}`);
}

/**
 * The forms of a message to try, from the fullest. Google Chat refuses fields that it does not
 * know, and Discord refuses long texts.
 */
function formsOf(body: string): Set<string> {
  const { text } = JSON.parse(body) as { text: string };
  const start = text.slice(0, text.lastIndexOf("\n", ALERT_SHORT_TEXT_MAX));
  const short = text.length > ALERT_SHORT_TEXT_MAX ? `${start}\n…\n\`\`\`` : text;
  return new Set([body, JSON.stringify({ text }), JSON.stringify({ text: short })]);
}

function call(sender: Sender, request: Parameters<CallWebhook>[0]): Promise<number> {
  const attempt = async (signal: AbortSignal): Promise<number> => {
    try {
      return await sender.callWebhook(request, signal);
    } catch (error) {
      throw withoutUrl(error, signal);
    }
  };
  return withDeadline(sender.clock, WEBHOOK_TIMEOUT_MS, attempt, sender.signal);
}

/** Reduces an error to its code, because its message can quote the secret URL. */
function withoutUrl(error: unknown, signal: AbortSignal): Error {
  if (signal.aborted) {
    return new Error(`the receiver did not answer within ${durationText(WEBHOOK_TIMEOUT_MS)}`);
  }
  const { code = "no code" } = error as { code?: string };
  return new Error(`the request failed (${code})`);
}
