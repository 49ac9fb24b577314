import { invalidArgument } from "./errors.ts";

/** The SSH address of a machine. */
export interface SshAddress {
  /** `ssh://[USER@]HOST[:PORT][/SOCKET]` */
  readonly url: string;
  /**
   * `[USER@]HOST`. It never begins with a dash, and has no character that a shell would interpret.
   */
  readonly destination: string;
  readonly port: string | undefined;
  /** The node's socket, if it is not the usual one. */
  readonly socket: string | undefined;
}

const SSH_ADDRESS =
  /^(?:ssh:\/\/)?(\w[\w.@-]*@)?(\w[\w.-]*|\[[\da-f:.]+\])(?::([1-9]\d{0,4}))?(?:\/|(\/[\w./+@-]+))?$/i;

/** Parses an SSH address. The prefix `ssh://` is optional. @throws ContextError */
export function readSshAddress(text: string): SshAddress {
  const [, user = "", host, port, socket] = SSH_ADDRESS.exec(text) ?? [];
  if (host === undefined || Number(port) > 65_535) {
    throw invalidArgument(
      `${JSON.stringify(text)} is not the address of a machine. Write ssh://USER@HOST or ssh://USER@HOST:PORT.`,
    );
  }
  return {
    url: `ssh://${user}${host}${port === undefined ? "" : `:${port}`}${socket ?? ""}`,
    destination: user + host.replace(/^\[(.*)\]$/, "$1"),
    port,
    socket,
  };
}

/** The arguments of ssh that name the machine. */
export function sshTarget({ destination, port }: SshAddress): string[] {
  return [...(port === undefined ? [] : ["-p", port]), "--", destination];
}

/** The address of a manager's TLS port for users. */
export interface TlsAddress {
  /** `tls://HOST:PORT` */
  readonly url: string;
  /** Without brackets. */
  readonly host: string;
  readonly port: number;
}

const DEFAULT_USER_PORT = 7376;

const TLS_ADDRESS = /^(?:tls:\/\/)?(\w[\w.-]*|\[[\da-f:.]+\])(?::([1-9]\d{0,4}))?\/?$/i;

export function isTlsUrl(text: string): boolean {
  return text.startsWith("tls://");
}

/** Parses a TLS address. The prefix `tls://` is optional. @throws ContextError */
export function readTlsAddress(text: string): TlsAddress {
  const [, host, port = DEFAULT_USER_PORT] = TLS_ADDRESS.exec(text) ?? [];
  if (host === undefined || Number(port) > 65_535) {
    throw invalidArgument(
      `${JSON.stringify(text)} is not the address of a port for users. Write tls://HOST or tls://HOST:PORT.`,
    );
  }
  const url = `tls://${host}:${port}`;
  return { url, host: host.replace(/^\[(.*)\]$/, "$1"), port: Number(port) };
}
