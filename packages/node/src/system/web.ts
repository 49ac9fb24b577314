import { type IncomingMessage, request as plainRequest } from "node:http";
import type { WebPort } from "../base/platform.ts";

/**
 * The real DNS and HTTP client. Only a leader with routes or alerts uses it, so its modules are
 * loaded late.
 */
export const systemWeb: WebPort = {
  resolve: async (host, signal) => {
    // Not `lookup`: that takes a thread that the Raft log needs, and reads `/etc/hosts`, which the
    // CA does not see.
    const { Resolver } = await import("node:dns/promises");
    const resolver = new Resolver();
    signal.throwIfAborted();
    signal.addEventListener("abort", () => resolver.cancel(), { once: true });
    const families = [resolver.resolve4(host), resolver.resolve6(host)];
    return (await Promise.all(families.map((lookup) => lookup.catch(noneIfMissing)))).flat();
  },
  request: async ({ url, body, trustedRoots, bytesMax, ...options }) => {
    const request = url.startsWith("https:") ? (await import("node:https")).request : plainRequest;
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request(url, { ...options, ca: trustedRoots }, resolve)
        .on("error", reject)
        .end(body);
    }).catch(firstError);
    const chunks: Buffer[] = [];
    let bytes = 0;
    if (bytesMax === 0) response.destroy();
    for await (const chunk of bytesMax === 0 ? [] : (response as AsyncIterable<Buffer>)) {
      bytes += chunk.length;
      if (bytes > bytesMax) throw new Error(`the answer has more than ${bytesMax} bytes`);
      chunks.push(chunk);
    }
    const headers = Object.entries(response.headers).map(
      ([name, value]) => [name, String(value)] as const,
    );
    return {
      status: response.statusCode ?? 0,
      headers: Object.fromEntries(headers),
      body: Buffer.concat(chunks).toString(),
    };
  },
};

function noneIfMissing(error: NodeJS.ErrnoException): string[] {
  if (error.code === "ENOTFOUND" || error.code === "ENODATA") return [];
  throw error;
}

/**
 * Rethrows the first underlying error. If all addresses of a name fail, Node's own error has no
 * message.
 */
function firstError(error: unknown): never {
  throw error instanceof AggregateError ? error.errors[0] : error;
}
