import { inferDockerReason } from "@waggle/client/internal";
import type { AskRegistry } from "../control/image-access.ts";
import { IMAGE_LOOKUP_TIMEOUT_MS } from "../limits.ts";
import type { EnginePorts } from "../ports.ts";
import { requestHeaders } from "./headers.ts";
import { readResponseText } from "./query-engine.ts";
import { awaitResponse, requestEngine } from "./request-engine.ts";

/** What an Engine says of a registry that is slow, overloaded or down. */
const OUTAGE = /connection|timeout|deadline|no route|EOF|too ?many ?requests|status:? 5\d\d/i;

/** Whether the text is a valid image name. That prevents path traversal in the Engine's API. */
export function isImageName(text: string): boolean {
  return /^[\w[][\w.:@\]-]*(?:\/\w[\w.:@-]*)*$/.test(text);
}

/** Looks up images in their registries through the node's Engine. */
export function registryLookupOf(ports: Pick<EnginePorts, "engine">): AskRegistry {
  return async ({ image, registryAuth }) => {
    if (!isImageName(image)) return "refused";
    const engine = ports.engine?.();
    if (engine === undefined) return "unknown";
    const headers = {
      ...requestHeaders(),
      ...(registryAuth && { "x-registry-auth": registryAuth }),
    };
    const signal = AbortSignal.timeout(IMAGE_LOOKUP_TIMEOUT_MS);
    try {
      const path = `/distribution/${image}/json`;
      const sent = requestEngine(engine, { method: "GET", path, headers, signal });
      const response = await awaitResponse(sent.end());
      const text = await readResponseText(response.setEncoding("utf8"));
      const { statusCode = 500 } = response;
      if (statusCode === 200) return "served";
      if (statusCode < 500 && statusCode !== 429) return "refused";
      if (inferDockerReason(text) === "no-route") return "unknown";
      // An Engine also reports a missing login with status 500.
      return statusCode !== 500 || OUTAGE.test(text) ? "away" : "refused";
    } catch {
      return "away";
    }
  };
}
