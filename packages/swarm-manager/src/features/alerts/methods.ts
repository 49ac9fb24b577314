import type { Alerts, Transaction } from "@waggle/swarm-state";
import { ALERTS_ID } from "@waggle/swarm-state/internal";
import { number, optional, record } from "@waggle/swarm-state/schema";
import { FORWARD_RETRY_FOR_MS } from "../../control/limits.ts";
import type { ControlContext, ReadMethods, WriteMethods } from "../../control/method.ts";
import { ControlError, invalid, precondition } from "../../errors.ts";
import { anyText, requestId } from "../../requests.ts";
import { requireObject } from "../../require.ts";
import { isRestricted, permissionDenied } from "../../rules/ownership.ts";
import type { AlertReads, AlertWrites, PerAlertUrl } from "./api.ts";
import { deliver } from "./deliver.ts";
import { WEBHOOK_TIMEOUT_MS, WEBHOOK_URL_MAX } from "./limits.ts";

export const alertReads: ReadMethods<AlertReads> = {
  getAlerts: async (view, _request, { askFailingWork }) => {
    const {
      webhookUrl,
      heartbeatUrl,
      open = [],
      waiting = [],
    } = view.get("alerts", ALERTS_ID) ?? {};
    const failing = (await askFailingWork?.({})) ?? [];
    return {
      webhook: webhookUrl && new URL(webhookUrl).origin,
      heartbeat: heartbeatUrl && new URL(heartbeatUrl).origin,
      open,
      waiting: waiting.length,
      failures: failing
        .filter(({ reconciler }) => reconciler === "alerts")
        .map(({ work, message }) => `The leader cannot ${work}: ${message}.`),
    };
  },
};

export const alertWrites: WriteMethods<AlertWrites> = {
  setAlerts: {
    request: record({ urls: record({ webhook: optional(anyText), heartbeat: optional(anyText) }) }),
    run: ({ store }, { urls }) => store.update((tx) => setUrls(tx, urls)),
  },
  removeAlerts: {
    request: record({ clusterId: requestId }),
    run: ({ store }, { clusterId }) =>
      store.update((tx) => {
        requireObject(tx, "cluster", clusterId);
        if (tx.count("alerts") > 0) tx.delete("alerts", ALERTS_ID);
      }),
  },
  testAlerts: {
    request: record({ clusterId: requestId }),
    answer: record({ webhook: optional(number()), heartbeat: optional(number()) }),
    timeoutMs: 2 * WEBHOOK_TIMEOUT_MS + FORWARD_RETRY_FOR_MS,
    run: (context, { clusterId }) => testUrls(context, clusterId),
  },
};

function setUrls(tx: Transaction, { webhook, heartbeat }: PerAlertUrl<string>): void {
  if ((webhook ?? heartbeat) === undefined) {
    throw invalid("give a webhook URL, a heartbeat URL, or both. Nothing changed.");
  }
  const before = tx.get("alerts", ALERTS_ID);
  const webhookUrl = validUrl(webhook, "the webhook") ?? before?.webhookUrl;
  const heartbeatUrl = validUrl(heartbeat, "the heartbeat") ?? before?.heartbeatUrl;
  const urls = { webhookUrl, heartbeatUrl };
  const nothingPosted = { open: [], waiting: [], messagesUntilMs: 0 };
  if (before === undefined) {
    tx.create<Alerts>({ kind: "alerts", id: ALERTS_ID, ...urls, ...nothingPosted });
  } else if (webhookUrl === before.webhookUrl) tx.update({ ...before, ...urls });
  // A new webhook must learn of all current problems.
  else tx.update({ ...before, ...urls, ...nothingPosted });
}

/**
 * Validates an alert URL. Whitespace is refused, because the URL parser drops line breaks and would
 * merge two lines of a file into one URL.
 */
function validUrl(url: string | undefined, subject: string): string | undefined {
  if (url === undefined) return undefined;
  if (url.length <= WEBHOOK_URL_MAX && /^https?:\/\/\S+$/i.test(url) && URL.canParse(url)) {
    return new URL(url).href;
  }
  throw invalid(
    `${subject} must be one http:// or https:// URL of at most ${WEBHOOK_URL_MAX} characters. Nothing changed.`,
  );
}

async function testUrls(context: ControlContext, clusterId: string): Promise<PerAlertUrl<number>> {
  const { store, caller, clock, callWebhook } = context;
  if (isRestricted(caller)) throw permissionDenied(caller, "test alerts");
  if (clock === undefined || callWebhook === undefined) {
    throw new ControlError("unimplemented", "this manager cannot send alerts");
  }
  // Read in a transaction, so that a follower fails here, before any HTTP request is sent.
  const alerts = await store.update((tx) => tx.get("alerts", ALERTS_ID));
  if (alerts === undefined) {
    throw precondition(
      "no webhook is set. Set one with `swarm-node alert set -`, which reads its URL from standard input.",
    );
  }
  const swarm = requireObject(store.view(), "cluster", clusterId).id;
  const text = `Waggle swarm ${swarm}: this is a test.`;
  const message = { text, id: context.newId(), swarm, status: "test", began: [], ended: [] };
  const failures: string[] = [];
  const test = async (subject: string, url?: string, body?: string) => {
    if (url === undefined) return undefined;
    try {
      return await deliver({ clock, callWebhook }, url, body);
    } catch (error) {
      failures.push(`${subject} failed: ${(error as Error).message}.`);
      return undefined;
    }
  };
  const [webhook, heartbeat] = await Promise.all([
    test("The webhook", alerts.webhookUrl, JSON.stringify(message)),
    test("The heartbeat", alerts.heartbeatUrl),
  ]);
  if (failures.length > 0) throw precondition(failures.join(" "));
  return { webhook, heartbeat };
}
