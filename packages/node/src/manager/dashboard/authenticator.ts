import type { ClientRequestArgs } from "node:http";
import type { Caller } from "@waggle/swarm-state";
import type { Exchange } from "./http.ts";

/** The sender of a request with a valid token. */
export interface AuthenticatedClient {
  /** Absent for the swarm token, which is an administrator's. */
  readonly caller?: Caller;
  /** The swarm token, if the request had that one. */
  readonly token?: string;
  /** Aborts just before the response is closed because the token has ended. */
  readonly revoked?: AbortSignal;
  /** Request options for calling the Engine API with this client's rights. */
  readonly api: Pick<ClientRequestArgs, "socketPath" | "agent" | "createConnection">;
}

/**
 * Authenticates dashboard requests. Loopback and HTTPS each have an implementation. Its methods
 * throw `EngineApiError`.
 */
export interface Authenticator {
  /** Sets the headers that every response has, and checks what every request needs. */
  receive(exchange: Omit<Exchange, "url">): void;
  /** Answers `GET /proof`. */
  prove(exchange: Exchange): void;
  /** Checks the token. The response is closed when the token is no longer valid. */
  admit(exchange: Exchange): AuthenticatedClient | Promise<AuthenticatedClient>;
}
