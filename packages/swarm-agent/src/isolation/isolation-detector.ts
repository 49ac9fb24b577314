import { join } from "node:path";
import { onAbort } from "@waggle/swarm-state/internal";
import { number, optional, record, text } from "@waggle/swarm-state/schema";
import { logFailure } from "../base/log-failure.ts";
import type { AgentClock } from "../clock.ts";
import { textOf } from "../errors.ts";
import type { AgentEvent, AgentLogger } from "../events.ts";
import { ISOLATED_AFTER_MS } from "../limits.ts";
import { ignoreMissing } from "../system/files.ts";
import type { RecordFiles } from "../system/record-files.ts";

/**
 * Time from a contact until the agent first checks whether it is isolated. Usually the next
 * heartbeat comes earlier.
 */
const FIRST_CONTACT_CHECK_MS = 7_000;
/** Interval between subsequent isolation checks. */
const CONTACT_CHECK_MS = 2_000;

const FORMAT = { format: "waggle-contact", version: 1 };

/** The persisted record of the last contact with a manager. */
interface LastContact {
  readonly bootId: string;
  /** Only while the agent is isolated. */
  readonly aloneSinceMs?: number | undefined;
}

const lastContactSchema = record<LastContact>({
  bootId: text(1_024),
  aloneSinceMs: optional(number()),
});

export interface IsolationDetectorOptions {
  readonly directory: string;
  readonly files: RecordFiles;
  /** Empty if the system has none. */
  readonly bootId: () => Promise<string>;
  /** Whether silence is normal, because a manager has refused this node permanently. */
  readonly isSilenceExpected: () => boolean;
  readonly clock: AgentClock;
  readonly logger: AgentLogger;
  readonly emit: (event: AgentEvent) => void;
}

/**
 * Decides whether the agent is isolated: whether it has not heard from a manager with a quorum for
 * a while.
 */
export class IsolationDetector {
  readonly #options: IsolationDetectorOptions;
  readonly #path: string;
  #bootId = "";
  #last: LastContact = { bootId: "" };
  /** `undefined` until this agent has had contact. */
  #heardAtMs: number | undefined;
  #startedAtMs = 0;
  #stopped: AbortSignal | undefined;
  #cancelTimer: (() => void) | undefined;
  #aloneSinceMs: number | undefined;
  #saved = Promise.resolve();

  constructor(options: IsolationDetectorOptions) {
    this.#options = options;
    this.#path = join(options.directory, "contact.json");
  }

  get aloneSinceMs(): number | undefined {
    return this.#aloneSinceMs;
  }

  /**
   * What has happened since the last contact. Without a boot id or a record, every start counts as
   * a reboot.
   */
  get interruption(): "none" | "restart" | "reboot" {
    if (this.#heardAtMs !== undefined) return "none";
    return this.#bootId !== "" && this.#bootId === this.#last.bootId ? "restart" : "reboot";
  }

  /** Reads the record of the last contact, and watches until `signal` is aborted. */
  async open(signal: AbortSignal): Promise<void> {
    const { clock, bootId } = this.#options;
    this.#startedAtMs = clock.now();
    this.#bootId = await bootId();
    await this.#load();
    this.#stopped = signal;
    onAbort(signal, () => this.#cancelTimer?.());
    this.#checkAfter(FIRST_CONTACT_CHECK_MS, 0);
  }

  /**
   * Records contact with a manager. Call it with each message that only a manager with a quorum
   * sends.
   */
  recordContact(): void {
    const sinceMs = this.#aloneSinceMs;
    this.#heardAtMs = this.#options.clock.now();
    this.#checkAfter(FIRST_CONTACT_CHECK_MS, 0);
    this.#aloneSinceMs = undefined;
    this.#save({ bootId: this.#bootId });
    if (sinceMs === undefined) return;
    this.#options.logger.info("the managers are back", { aloneMs: this.#heardAtMs - sinceMs });
    this.#options.emit({ type: "managers:returned", sinceMs });
  }

  /**
   * Schedules the next check. Silence is counted in checks, so that a long stall of this process is
   * not mistaken for isolation.
   */
  #checkAfter(delayMs: number, silentMs: number): void {
    this.#cancelTimer?.();
    if (this.#stopped?.aborted !== false) return;
    this.#cancelTimer = this.#options.clock.setTimer(delayMs, () => {
      if (this.#options.isSilenceExpected()) this.recordContact();
      else if (silentMs + delayMs > ISOLATED_AFTER_MS) this.#becomeIsolated();
      else this.#checkAfter(CONTACT_CHECK_MS, silentMs + delayMs);
    });
  }

  #becomeIsolated(): void {
    const sinceMs = this.#heardAtMs ?? this.#last.aloneSinceMs ?? this.#startedAtMs;
    this.#aloneSinceMs = sinceMs;
    this.#save({ ...this.#last, aloneSinceMs: sinceMs });
    this.#options.logger.warn("no manager with a quorum can be reached; this node runs alone");
    this.#options.emit({ type: "managers:lost", sinceMs });
  }

  async #load(): Promise<void> {
    try {
      const content = await this.#options.files.read(this.#path).catch(ignoreMissing);
      if (content !== undefined) this.#last = lastContactSchema.read(JSON.parse(content), "");
    } catch (error) {
      const fields = { path: this.#path, error: textOf(error) };
      this.#options.logger.warn("ignored a damaged record", fields);
    }
  }

  #save(last: LastContact): void {
    if (last.bootId === this.#last.bootId && last.aloneSinceMs === this.#last.aloneSinceMs) return;
    this.#last = last;
    const { files, logger } = this.#options;
    this.#saved = this.#saved
      .then(() => files.replace(this.#path, `${JSON.stringify({ ...FORMAT, ...last })}\n`))
      .catch(logFailure(logger, "record the contact with the managers"));
  }
}
