import { join } from "node:path";
import type { FailureReport } from "../http/failure-log.ts";
import type { RelaySettings } from "../options.ts";
import type {
  RelayChange,
  RelayCredentials,
  RelayProblem,
  RelayState,
  RelayStats,
} from "../types.ts";

/**
 * Increases when these messages change. `hello`, `resign` and `ping` must stay as they are: a new
 * controller needs them to replace a running relay of any release.
 */
const MESSAGES_VERSION = 5;

/** The relay's Unix socket in its directory. */
export const SOCKET_NAME = "relay.sock";

/**
 * The primary process writes its pid to this file after opening the socket, so that the controller
 * can kill it even when it is frozen.
 */
export const PID_FILE_NAME = "relay.pid";

/** The file for errors of the relay's processes. */
export function logFileOf(directory: string): string {
  return join(directory, "relay.log");
}

/** A fingerprint of the settings. It differs between relays that are not interchangeable. */
export function fingerprintOf(settings: RelaySettings): string {
  return JSON.stringify([MESSAGES_VERSION, settings]);
}

/** Changes of the relay's ports. */
export interface PortsReport {
  readonly peerPort: number | undefined;
  /** An entry with only an id means that the listener was removed. */
  readonly listeners: readonly ListenerReport[];
}

export interface ListenerReport {
  readonly id: string;
  readonly port?: number | undefined;
  readonly problem?: RelayProblem | undefined;
}

/** From the controller to the relay. Each gets one {@link Reply}, in the same order. */
export type Request =
  | { readonly type: "hello" }
  /**
   * Closes the Unix socket for a successor. When the controller disconnects, the relay closes its
   * ports.
   */
  | { readonly type: "resign" }
  | { readonly type: "stop" }
  | { readonly type: "stats" }
  | { readonly type: "credentials"; readonly credentials: RelayCredentials }
  | { readonly type: "apply"; readonly change: RelayChange }
  | { readonly type: "replace"; readonly state: RelayState }
  /** The ports that a former relay had chosen, to be used again. */
  | { readonly type: "prefer"; readonly ports: PortsReport };

/**
 * From the controller to the relay. It gets a `pong` immediately, also while a request waits for a
 * frozen worker.
 */
export interface Ping {
  readonly type: "ping";
}

export interface Reply {
  readonly type: "reply";
  /** For `hello`. */
  readonly fingerprint?: string;
  /** For `hello`: all ports. */
  readonly ports?: PortsReport;
  readonly stats?: RelayStats;
}

/**
 * From the relay to the controller. Changes of ports come before the reply to the request that
 * caused them.
 */
export type RelayMessage =
  | Reply
  /** A running relay from before 0.9.0 sends no report. */
  | { readonly type: "pong"; readonly report?: FailureReport }
  | { readonly type: "ports"; readonly ports: PortsReport };
