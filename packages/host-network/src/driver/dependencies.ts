import type { HostCapabilities } from "../capabilities.ts";
import type { HostNetworkClock } from "../clock.ts";
import type { HostConfig } from "../core/config.ts";
import type { HostNetworkLogger, FallbackDnsOptions } from "../options.ts";
import type { HostSystem } from "../system.ts";
import type { Underlay } from "./underlay.ts";

/** The dependencies of a {@link HostNetworkDriver}. */
export interface HostNetworkDependencies {
  readonly config: HostConfig;
  readonly capabilities: HostCapabilities;
  /** DNS servers for external names. `undefined`: those of the host. */
  readonly resolvers: readonly string[] | undefined;
  readonly standIn: FallbackDnsOptions | undefined;
  readonly system: HostSystem;
  readonly clock: HostNetworkClock;
  readonly logger: HostNetworkLogger;
  readonly underlay: Underlay;
  /** Belongs to the public key in `config`. */
  readonly privateKey: string;
  /** See `HostNetworkOptions.partial`. */
  readonly partial: boolean;
  readonly unlock: () => Promise<void>;
}
