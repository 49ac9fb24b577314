import type { CallWebhook } from "@waggle/swarm-manager";
import { orAborted } from "@waggle/swarm-state/internal";
import type { WebPort } from "../base/platform.ts";
import type { SimulatedProcess } from "./process.ts";

/** A simulated Internet without DNS, in which `answer` handles every request. */
export function simulatedWeb(process: SimulatedProcess, answer: CallWebhook): WebPort {
  return {
    resolve: () => Promise.resolve([]),
    request: async ({ url, body: json, signal }) => {
      const status = await orAborted(
        process.call(() => answer({ url, json }, signal)),
        signal,
      );
      return process.call(() => ({ status, headers: {}, body: "" }));
    },
  };
}
