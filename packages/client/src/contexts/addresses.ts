import { InvalidArgumentError } from "commander";

/** A machine as ssh reaches it. */
export interface SshAddress {
  /** `ssh://[USER@]HOST[:PORT][/SOCKET]` */
  readonly url: string;
  /** `[USER@]HOST`. It never begins with a dash, and has no character that a shell would interpret. */
  readonly destination: string;
  readonly port: string | undefined;
  /** The node's socket, if it is not the usual one. */
  readonly socket: string | undefined;
}

const ADDRESS =
  /^(?:ssh:\/\/)?(\w[\w.@-]*@)?(\w[\w.-]*|\[[\da-f:.]+\])(?::([1-9]\d{0,4}))?(?:\/|(\/[\w./+@-]+))?$/i;

/** The prefix `ssh://` is optional. @throws InvalidArgumentError */
export function readSshAddress(text: string): SshAddress {
  const [, user = "", host, port, socket] = ADDRESS.exec(text) ?? [];
  if (host === undefined || Number(port) > 65_535) {
    throw new InvalidArgumentError(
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
