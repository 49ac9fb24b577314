import type { CallWebhook } from "@waggle/swarm-manager";
import type { WebPort } from "../base/platform.ts";

/** Sends alerts. A heartbeat is a GET, because some monitors accept nothing else. */
export function webhookCaller(web: WebPort): CallWebhook {
  return async ({ url, json: body }, signal) => {
    const method = body === undefined ? "GET" : "POST";
    const type = body === undefined ? undefined : { "content-type": "application/json" };
    const headers = { "user-agent": "Waggle", connection: "close", ...type };
    return (await web.request({ method, url, headers, body, signal, bytesMax: 0 })).status;
  };
}
