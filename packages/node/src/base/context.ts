import type { OffsitePort } from "@waggle/swarm-manager";
import type { Availability } from "@waggle/swarm-state";
import type { Platform } from "./platform.ts";
import type { NodeSetup } from "./setup.ts";
import type { Ticks } from "./ticks.ts";

/** The parts of a node that do not depend on its swarm. */
export interface NodeContext extends NodeSetup {
  readonly platform: Platform;
  readonly ticks: Ticks;
  /** Default: this node makes no off-site backups. */
  readonly offsite?: OffsitePort | undefined;
}

/** A user's options for a new member. */
export interface MemberOptions {
  /** `--listen-addr` of `init` or `join`. Empty or Docker's default: that of `run`. */
  readonly listenAddress: string;
  /** Host or `host:port`. Empty: the listen address. */
  readonly advertiseAddress: string;
  /** `--data-path-addr`, which must be the advertised host. Empty or `undefined`: not given. */
  readonly dataPathAddress?: string | undefined;
  readonly availability: Availability;
}
