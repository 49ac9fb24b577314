import { type Duplex, PassThrough, Readable, type Writable } from "node:stream";
import type { Exchange } from "../http/exchange.ts";
import { signalOf } from "../http/stream-writer.ts";
import { releaseConnection } from "../http/upgrade-response.ts";
import { EXEC_CLIENT_CHECK_MS } from "../limits.ts";

/** The client's side of a command. */
export interface ClientStreams {
  readonly input: AsyncIterable<Uint8Array>;
  readonly output: Writable;
  /** Aborted when the client has disconnected. */
  readonly signal: AbortSignal;
  /** Ends the output. */
  end(): void;
}

/** Answers the request that starts a command. Without an upgrade there is only output. */
export function openClientStreams(
  { response, upgrade }: Exchange,
  contentType: string,
): ClientStreams {
  const output = upgrade ?? response;
  const signal = signalOf(output);
  if (upgrade === undefined) {
    response.writeHead(200, { "Content-Type": contentType }).flushHeaders();
    return { input: Readable.from([]), output, signal, end: () => void response.end() };
  }
  releaseConnection(response, upgrade);
  upgrade.write(
    `HTTP/1.1 101 UPGRADED\r\nContent-Type: ${contentType}\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n`,
  );
  const input = new PassThrough();
  upgrade.pipe(input);
  watchForDisconnect(upgrade, signal);
  const end = (): void => {
    // If unread input remained, the client would get a reset instead of the end of the output.
    upgrade.unpipe(input).resume().end();
    input.destroy();
  };
  return { input, output, signal, end };
}

/** A client that has gone looks like one that has only ended its input. Only a write tells them apart, also an empty one. */
function watchForDisconnect(client: Duplex, signal: AbortSignal): void {
  if (signal.aborted) return;
  const timer = setInterval(() => {
    if (client.writable && client.writableLength === 0) client.write(new Uint8Array(0));
  }, EXEC_CLIENT_CHECK_MS).unref();
  signal.addEventListener("abort", () => clearInterval(timer), { once: true });
}
