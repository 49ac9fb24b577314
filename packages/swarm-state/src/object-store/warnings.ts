import { StoreError } from "../core/errors.ts";
import { WARNINGS_MAX } from "./limits.ts";

/** What the store does about a likely mistake. */
export interface WarningPolicy {
  readonly report: (error: unknown) => void;
  /** See `ObjectStoreOptions.strictSchemas`. */
  readonly isStrict: boolean;
}

/** A likely mistake, which a correct program can also cause. */
export interface Suspicion {
  /** The code of the refusal under `strictSchemas`. */
  readonly code: "misuse" | "unreadable";
  /** Identifies the mistake among those of its kind. */
  readonly topic: string;
  readonly problem: string;
  readonly advice: string;
}

/** The warnings about one kind. Each topic is reported once. */
export class Warnings {
  readonly #policy: WarningPolicy;
  readonly #reported = new Set<string>();

  constructor(policy: WarningPolicy) {
    this.#policy = policy;
  }

  report(topic: string, code: Suspicion["code"], message: string): void {
    if (this.#reported.has(topic) || this.#reported.size >= WARNINGS_MAX) return;
    this.#reported.add(topic);
    this.#policy.report(new StoreError(code, message));
  }

  /** Warns. With `strictSchemas`, returns an error instead. */
  warnOrRefuse({ code, topic, problem, advice }: Suspicion): StoreError | undefined {
    if (this.#policy.isStrict) {
      return new StoreError(code, `${problem}. Refused because of strictSchemas. ${advice}`);
    }
    this.report(topic, "misuse", `${problem}. This is only a warning. ${advice}`);
    return undefined;
  }

  /** Warns. With `strictSchemas`, throws instead. */
  suspect(suspicion: Suspicion): void {
    const refusal = this.warnOrRefuse(suspicion);
    if (refusal !== undefined) throw refusal;
  }
}
