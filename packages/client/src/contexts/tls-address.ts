import { InvalidArgumentError } from "commander";
import { DEFAULT_USER_PORT } from "@waggle/node/host";

/** A manager's port for users. */
export interface TlsAddress {
  /** `tls://HOST:PORT` */
  readonly url: string;
  /** Without brackets. */
  readonly host: string;
  readonly port: number;
}

const ADDRESS = /^(?:tls:\/\/)?(\w[\w.-]*|\[[\da-f:.]+\])(?::([1-9]\d{0,4}))?\/?$/i;

export function isTlsUrl(text: string): boolean {
  return text.startsWith("tls://");
}

/** The prefix `tls://` is optional. @throws InvalidArgumentError */
export function readTlsAddress(text: string): TlsAddress {
  const [, host, port = DEFAULT_USER_PORT] = ADDRESS.exec(text) ?? [];
  if (host === undefined || Number(port) > 65_535) {
    throw new InvalidArgumentError(
      `${JSON.stringify(text)} is not the address of a port for users. Write tls://HOST or tls://HOST:PORT.`,
    );
  }
  const url = `tls://${host}:${port}`;
  return { url, host: host.replace(/^\[(.*)\]$/, "$1"), port: Number(port) };
}
