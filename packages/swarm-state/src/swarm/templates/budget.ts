import { TEMPLATE_DEPTH_MAX, TEMPLATE_STEP_BYTES, TEMPLATE_STEPS_MAX } from "../limits.ts";
import { TemplateError } from "./errors.ts";

/** Bytes that count as one step if each character is handled by itself. */
const SCANNED_BYTES_PER_STEP = 2;

/**
 * Limits the time and memory of templates. It counts steps and not milliseconds, so all nodes get
 * the same result. Call it before the work. Each method throws TemplateError `too-large`.
 */
export class TemplateBudget {
  readonly #stepsMax: number;
  #steps = 0;
  #depth = 0;

  constructor(stepsMax: number = TEMPLATE_STEPS_MAX) {
    this.#stepsMax = stepsMax;
  }

  step(count = 1): void {
    this.#steps += count;
    if (this.#steps <= this.#stepsMax) return;
    throw new TemplateError(
      "too-large",
      `templates may take ${this.#stepsMax} steps: use fewer actions, shorter loops or less text`,
    );
  }

  copy(bytes: number): void {
    this.step(bytes / TEMPLATE_STEP_BYTES);
  }

  scan(bytes: number): void {
    this.step(bytes / SCANNED_BYTES_PER_STEP);
  }

  nested<T>(work: () => T): T {
    if (this.#depth === TEMPLATE_DEPTH_MAX) {
      throw new TemplateError("too-large", `templates may nest ${TEMPLATE_DEPTH_MAX} levels deep`);
    }
    this.#depth += 1;
    try {
      return work();
    } finally {
      this.#depth -= 1;
    }
  }
}
