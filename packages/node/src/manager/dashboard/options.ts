import type { Socket } from "node:net";
import type { EventsPort, MonitoringPort } from "@waggle/engine-api";
import type { SwarmStore } from "@waggle/swarm-state";
import type { Logger } from "../../base/logger.ts";
import type { DashboardSettings } from "../../base/settings.ts";
import type { Authenticator } from "./authenticator.ts";

/** What the dashboard reads from its manager. */
export interface DashboardSource {
  readonly store: Pick<SwarmStore, "view" | "subscribe">;
  readonly monitor: MonitoringPort & { readonly events: Pick<EventsPort, "history"> };
  /** The node id of the leader. */
  leaderId(): string | undefined;
}

export interface DashboardOptions extends DashboardSettings {
  readonly nodeId: string;
  readonly manager: DashboardSource;
  readonly logger: Logger;
}

/** What the servers on loopback and over HTTPS have in common. */
export type HandlerSettings = Pick<DashboardOptions, "nodeId" | "manager" | "logger" | "loadPage">;

export interface HandlerOptions extends HandlerSettings {
  readonly port: number;
  /** Called once, before the first request. */
  readonly createAuthenticator: () => Authenticator;
  /** Called for each request with a valid token. */
  readonly onAuthorized?: (socket: Socket) => void;
}
