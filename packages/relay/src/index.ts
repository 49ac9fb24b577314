/**
 * A TCP and UDP load balancer for several hosts. It needs no root, and keeps running while the
 * program that controls it restarts.
 * @packageDocumentation
 */
export { isRelayError, RelayError, type RelayErrorCode } from "./errors.ts";
export type {
  FailingRoute,
  HoldCounts,
  HostCertificate,
  Route,
  RouteStats,
  TrustedProxies,
} from "./http-types.ts";
export type { RelayLogger, RelayOptions } from "./options.ts";
export type { Relay } from "./relay.ts";
export type {
  Address,
  Changes,
  Listener,
  Peer,
  Protocol,
  RelayChange,
  RelayCredentials,
  RelayProblem,
  RelayState,
  RelayStats,
  Target,
} from "./types.ts";

export { createRelay } from "./control/controller.ts";
