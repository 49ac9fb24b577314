import {
  REPAIR_SCOPES,
  classifyLinkEvent,
  classifyRuleEvent,
  isRoutineEvent,
} from "../core/read-events.ts";
import type { RepairScope, EventContext } from "../core/read-events.ts";
import { MONITOR_OUTPUT_CHARS_MAX, REPAIR_DELAY_MS } from "../limits.ts";
import type { RunningProgram } from "../system.ts";
import type { HostNetworkDependencies } from "./dependencies.ts";

export interface DriftMonitorDependencies
  extends EventContext, Pick<HostNetworkDependencies, "system" | "clock"> {
  /** Must not reject. Calls do not overlap. */
  readonly repair: (scope: RepairScope) => Promise<void>;
}

const MONITORS = [
  { command: ["nft", "monitor"], judge: classifyRuleEvent },
  {
    command: ["ip", "-oneline", "monitor", "link", "address", "netconf"],
    judge: classifyLinkEvent,
  },
] as const;

type Monitor = (typeof MONITORS)[number];

/**
 * Monitors do not read their input. This script ends one when its input closes, which also happens
 * if this process is killed.
 */
const UNTIL_INPUT_ENDS = 'exec 3<&0; (read -r _ <&3; kill $$) >/dev/null 2>&1 & exec "$@"';

/**
 * Follows the kernel's events, and starts a repair when another program removes rules or devices.
 */
export class DriftMonitor {
  readonly #deps: DriftMonitorDependencies;
  readonly #running = new Map<Monitor, RunningProgram>();
  /** Monitors whose output has exceeded the limit. */
  readonly #grown = new Set<Monitor>();
  #eventCount = 0;
  #scope: RepairScope | undefined;
  /** Set from the first event until the repair has ended. */
  #cancelRepair: (() => void) | undefined;

  constructor(deps: DriftMonitorDependencies) {
    this.#deps = deps;
  }

  /**
   * Grows with each change of the host's rules, devices and addresses, and with each start of a
   * monitor. `undefined` while one does not run.
   */
  get eventCount(): number | undefined {
    return this.#running.size === MONITORS.length ? this.#eventCount : undefined;
  }

  /** Starts the monitors that do not run. */
  start(): void {
    for (const monitor of MONITORS) {
      if (this.#running.has(monitor)) continue;
      this.#start(monitor);
      // A monitor misses events while it starts, so schedule a check. At boot, the Docker Engine
      // may be setting up its firewall just then.
      this.#report("host");
    }
  }

  /**
   * Stops the monitors whose output has exceeded the limit, until the next `start`. This frees
   * memory: `nft` keeps every element that it has seen.
   */
  stopGrown(): void {
    for (const monitor of this.#grown) {
      this.#running.get(monitor)?.close();
      this.#running.delete(monitor);
    }
  }

  stop(): void {
    for (const program of this.#running.values()) program.close();
    this.#running.clear();
    this.#scope = undefined;
    this.#cancelRepair?.();
    this.#cancelRepair = undefined;
  }

  #start(monitor: Monitor): void {
    let rest = "";
    let chars = 0;
    this.#grown.delete(monitor);
    this.#eventCount += 1;
    const args = ["-c", UNTIL_INPUT_ENDS, "sh", ...monitor.command];
    const program = this.#deps.system.start("sh", args, {
      onOutput: (text) => {
        if (this.#running.get(monitor) !== program) return;
        chars += text.length;
        if (chars > MONITOR_OUTPUT_CHARS_MAX) this.#grown.add(monitor);
        const lines = (rest + text).split("\n");
        rest = lines.pop() ?? "";
        for (const line of lines) {
          if (!isRoutineEvent(line, this.#deps)) this.#eventCount += 1;
          this.#report(monitor.judge(line, this.#deps));
        }
      },
      onEnd: () => {
        if (this.#running.get(monitor) === program) this.#running.delete(monitor);
      },
    });
    this.#running.set(monitor, program);
  }

  #report(scope: RepairScope | undefined): void {
    if (scope === undefined) return;
    this.#scope = REPAIR_SCOPES.findLast((each) => each === scope || each === this.#scope);
    this.#cancelRepair ??= this.#deps.clock.setTimer(REPAIR_DELAY_MS, () => void this.#repair());
  }

  async #repair(): Promise<void> {
    const scope = this.#scope;
    this.#scope = undefined;
    if (scope !== undefined) await this.#deps.repair(scope);
    this.#cancelRepair = undefined;
    this.#report(this.#scope);
  }
}
