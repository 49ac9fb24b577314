import type { ClientRequestArgs } from "node:http";
import type { Caller } from "@waggle/swarm-state";
import type { Exchange } from "./http.ts";

/** The sender of a request with a valid token. */
export interface Visitor {
  /** Absent for the token of the swarm, which is an administrator's. */
  readonly caller?: Caller;
  /** The token of the swarm, if the request had that one. */
  readonly token?: string;
  /** Options of a request that reaches the Engine API with the visitor's rights. */
  readonly api: Pick<ClientRequestArgs, "socketPath" | "agent" | "createConnection">;
}

/** What differs between the dashboard on loopback and that over HTTPS. Its methods throw an `EngineApiError`. */
export interface Entrance {
  /** Sets the headers that every response has, and checks what every request needs. */
  receive(exchange: Omit<Exchange, "url">): void;
  /** Answers `GET /proof`. */
  prove(exchange: Exchange): void;
  /** Checks the token. The response is closed when the token is no longer valid. */
  admit(exchange: Exchange): Visitor | Promise<Visitor>;
}
