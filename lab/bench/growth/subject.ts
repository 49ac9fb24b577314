/** Something that the `growth` benchmark sets up once for each size, and then measures in steps. */
export interface Subject {
  /** The name for `--subjects`. */
  readonly name: string;
  /** What the size counts, in the plural. */
  readonly unit: string;
  /** The usual size. The subject also runs at ten times this. */
  readonly size: number;
  /** Returns why this machine cannot run the subject, or undefined if it can. */
  readonly missing?: () => string | undefined;
  /** Runs in a process of its own. Only the work that it passes to the meter counts. */
  readonly run: (size: number, meter: Meter) => Promise<void>;
}

export interface Meter {
  /**
   * Measures one step. Its CPU time includes the child processes that end during the work. The
   * work may return figures of its own, which replace those of the meter.
   */
  measure(name: string, work: Work, options?: StepOptions): Promise<void>;
}

export type Work = (round: number) => Promise<(Partial<Cost> & Stall) | undefined> | Promise<void>;

export interface StepOptions {
  /** How often the work runs. The least value of each figure counts. Default: 1. */
  readonly rounds?: number;
  /** The work is one change, or reads one object, so its cost should not follow the size. */
  readonly isConstant?: boolean;
  /** Why the job needs more than its bound. The report shows this, instead of a fault. */
  readonly reason?: string;
}

export interface Cost {
  readonly cpuMs: number;
  /** By how much the resident memory rose above its size at the start of the step. */
  readonly peakBytes: number;
  /** What the step sent, wrote or printed. Only the work can know that. */
  readonly bytes: number;
}

/** The longest turn of a node's event loop, in CPU time, if the step has watched a node. */
export interface Stall {
  readonly stallMs?: number | undefined;
}

export type Step = Stall & Cost & Omit<StepOptions, "rounds"> & { readonly name: string };

/** The figure of a step whose result is its output. */
export function sizeAsJson(result: unknown): Pick<Cost, "bytes"> {
  return { bytes: Buffer.byteLength(JSON.stringify(result)) };
}
