import { setTimeout as sleep } from "node:timers/promises";
import { connect, type TLSSocket } from "node:tls";
import { createClient } from "../client.ts";
import { isClientError, messageOf } from "../errors.ts";
import { codeOf } from "../helpers.ts";
import type { TlsAddress } from "./addresses.ts";
import type { Credentials } from "./credentials.ts";
import { SSH_TIMEOUT_MS } from "./limits.ts";
import { type Machine, MachineFailure, SERVING, Tunnel } from "./tunnel.ts";

/** How often a manager's state is polled over TLS. `dial-stdio` reports at the same interval. */
export const STATE_INTERVAL_MS = 1_000;

/**
 * A manager reached over TLS. While connections are open, an additional one polls the manager's
 * state every second.
 */
export class TlsMachine implements Machine {
  readonly address: TlsAddress;
  /** The addresses of all managers, as this manager last reported them. */
  managers: readonly string[] = [];
  readonly #credentials: Credentials;
  /** The connections that have completed their handshake. */
  readonly #tunnels = new Set<Tunnel>();
  /** Stops polling the state. */
  #polling: AbortController | undefined;
  #state: string | undefined;

  constructor(address: TlsAddress, credentials: Credentials) {
    this.address = address;
    this.#credentials = credentials;
  }

  open(signal: AbortSignal): Promise<Tunnel> {
    const socket = connectTls(this.address, this.#credentials);
    const tunnel = new TlsTunnel(this, socket);
    socket.once("secureConnect", () => {
      this.#tunnels.add(tunnel);
      if (this.#state !== undefined) tunnel.report(this.#state);
      if (this.#polling === undefined) void this.#follow((this.#polling = new AbortController()));
    });
    tunnel.once("close", () => {
      if (!this.#tunnels.delete(tunnel) || this.#tunnels.size > 0) return;
      this.#polling?.abort();
      [this.#polling, this.#state] = [undefined, undefined];
    });
    return tunnel.untilReady(signal);
  }

  async #follow({ signal }: AbortController): Promise<void> {
    const client = createClient({
      connect: () => connectTls(this.address, this.#credentials),
      keepAlive: true,
      timeoutMs: SSH_TIMEOUT_MS,
    });
    signal.addEventListener("abort", () => client.close());
    for (;;) {
      const state = await client.users.whoAmI().then(({ Managers }) => {
        this.managers = Managers;
        return SERVING;
      }, stateOfFailure);
      if (signal.aborted) return;
      this.#state = state;
      if (state !== undefined) for (const tunnel of this.#tunnels) tunnel.report(state);
      await sleep(STATE_INTERVAL_MS, undefined, { ref: false });
      if (this.#polling?.signal !== signal) return;
    }
  }
}

/**
 * Maps a failed poll to a state. A manager that rejects the user counts as serving, because the
 * others would do the same; the command then prints the reason.
 */
function stateOfFailure(error: unknown): string | undefined {
  if (!isClientError(error) || error.status === 0) return undefined;
  return error.status === 401 ? SERVING : "error";
}

/**
 * Connects without checking the host name, which a proxy or NAT may change. That is safe because
 * the CA signs only the managers' ports for users.
 */
function connectTls({ host, port }: TlsAddress, credentials: Credentials): TLSSocket {
  const { authority: ca, certificate: cert, key } = credentials;
  const options = { ca, cert, key, allowHalfOpen: true, checkServerIdentity: () => undefined };
  return connect({ ...options, host, port, minVersion: "TLSv1.3" }).setNoDelay();
}

/** Explains why a connection to a port for users has failed. */
export function explainTlsFailure(address: Machine["address"], error: unknown): MachineFailure {
  const code = codeOf(error);
  let reason = `cannot connect (${code || messageOf(error)}). Check the address, and the firewalls on the way.`;
  if (code === "ECONNREFUSED") {
    reason = "its port is closed. A node opens it while it is a manager and the swarm has users.";
  } else if (/CERT|VERIFY|ISSUER/.test(code)) {
    reason = `its certificate is not accepted (${messageOf(error)}). If this is the right swarm and both clocks are right, ask for a new invitation.`;
  } else if (code.startsWith("ERR_SSL") || code === "EPROTO") {
    reason = "another program answers there, not a manager's port for users.";
  }
  return new MachineFailure(address, reason);
}

class TlsTunnel extends Tunnel {
  readonly #socket: TLSSocket;

  constructor(machine: Machine, socket: TLSSocket) {
    super(machine, socket, socket);
    this.#socket = socket;
    socket.on("data", (chunk: Buffer) => {
      this.recordActivity();
      if (!this.push(chunk)) socket.pause();
    });
    socket.on("end", () => (this.state === "" ? this.reset("the node hung up") : this.ended()));
    socket.on("error", (error: Error) => {
      this.destroy(this.state === "" ? explainTlsFailure(machine.address, error) : error);
    });
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#socket.destroy();
    done(error);
  }

  protected handles(): readonly TLSSocket[] {
    return [this.#socket];
  }

  /**
   * Always false: the state is polled over a separate connection, which unread data cannot block.
   */
  protected isBlockedLocally(): boolean {
    return false;
  }
}
