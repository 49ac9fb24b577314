import type { StreamConnection } from "../driver/ports.ts";
import type { Security } from "../security/security.ts";
import { sealStream, type StreamSide } from "../security/stream.ts";
import { encodeStream } from "../codec/stream/encode-stream.ts";
import { isSecurityError } from "../security/errors.ts";
import { StreamDecryptor } from "../security/stream-decryptor.ts";

/**
 * Adds label and encryption to a stream, for the dialer or the acceptor. If the acceptor rejects
 * the dialer's message, it sends an error and calls `onRefused`.
 */
export function sealedConnection(
  connection: StreamConnection,
  security: Security,
  side: StreamSide,
  onRefused: () => void = () => undefined,
): StreamConnection {
  return {
    send: (message) => connection.send(sealStream(message, security, side)),
    frames: openFrames(connection, security, side, onRefused),
    close: () => connection.close(),
    destroy: () => {
      connection.destroy();
    },
  };
}

async function* openFrames(
  connection: StreamConnection,
  security: Security,
  side: StreamSide,
  onRefused: () => void,
): AsyncGenerator<Uint8Array> {
  const opener = new StreamDecryptor(security, side === "dialer" ? "acceptor" : "dialer");
  for await (const chunk of connection.frames) {
    let plain: Uint8Array | undefined;
    try {
      plain = opener.push(chunk);
    } catch (error) {
      if (side === "acceptor" && isSecurityError(error)) {
        onRefused();
        const reason = encodeStream({ type: "error", message: error.message }, { compress: false });
        // Does not answer nodes of another cluster.
        if (error.code !== "wrong-label") await connection.send(sealStream(reason, security, side));
        await connection.close();
      }
      throw error;
    }
    if (plain !== undefined) yield plain;
  }
}
