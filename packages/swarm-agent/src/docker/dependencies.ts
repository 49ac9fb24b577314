import type { TemplateNode } from "../base/templates.ts";
import type { BundleStore } from "../bundles/bundle-store.ts";
import type { AgentClock } from "../clock.ts";
import type { AgentLogger } from "../events.ts";
import type { TaskNetworks, TaskRelay } from "../task-networks.ts";
import type { EngineDisks } from "./engine-disks.ts";
import type { EngineClient } from "./engine/client.ts";
import type { EngineWatch } from "./engine/watch.ts";
import type { TaskFiles } from "./files/task-files.ts";
import type { ImageStore } from "./images/image-store.ts";
import type { LogLimits } from "./logs/log-limits.ts";
import type { EngineNetworks } from "./networks/engine-networks.ts";
import type { PauseRegistry } from "./pauses/pauses.ts";
import type { ExitPoll } from "./processes/exit-poll.ts";
import type { LocalProcesses } from "./processes/local-processes.ts";
import type { TaskSockets } from "./socket/task-sockets.ts";

/** Shared by all controllers of an executor. */
export interface DockerDependencies {
  readonly engine: EngineClient;
  readonly watch: EngineWatch;
  readonly processes: LocalProcesses;
  readonly exits: ExitPoll;
  readonly pauses: PauseRegistry;
  readonly disks: EngineDisks;
  readonly images: ImageStore;
  readonly logLimits: LogLimits;
  readonly bundles: BundleStore;
  readonly files: TaskFiles;
  readonly sockets: TaskSockets;
  readonly engineNetworks: EngineNetworks;
  /** `undefined`: refuse tasks with `relayNetworkIds`. */
  readonly relay: TaskRelay | undefined;
  readonly taskNetworks: TaskNetworks | undefined;
  readonly node: TemplateNode;
  /** Whether to remove unused images when the disk is full. */
  readonly pruneImages: boolean;
  readonly holdsUpgrade?: boolean | undefined;
  readonly oomScoreBase: number | undefined;
  readonly clock: AgentClock;
  readonly logger: AgentLogger;
  /** When this machine was booted. */
  readonly bootedAtMs: number;
}
