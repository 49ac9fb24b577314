import type { Random } from "./prng.ts";

/**
 * The faults of one run as a plain object. It is derived from a seed, printed with a failure, and
 * can be written by hand.
 */
export interface FaultPlan {
  readonly network: NetworkFaults;
  readonly disk: DiskFaults;
  readonly process: ProcessFaults;
}

/** Network faults. All probabilities are in [0, 1]. */
export interface NetworkFaults {
  /** Minimum delay of a packet in milliseconds. */
  readonly delayMsMin: number;
  /**
   * Mean delay in milliseconds, at least `delayMsMin`. The part above the minimum is exponentially
   * distributed.
   */
  readonly delayMsMean: number;
  /** Probability that a packet is lost. */
  readonly loss: number;
  /** Probability that a packet arrives twice. */
  readonly duplication: number;
  /**
   * Probability that a packet may overtake earlier ones of its link. The others keep their order.
   */
  readonly reordering: number;
  /**
   * Probability that a packet is delayed by another `lateMsMean`, without delaying others of its
   * link. A cut does not affect it meanwhile.
   */
  readonly late: number;
  /** Mean additional delay of a late packet in milliseconds; exponentially distributed. */
  readonly lateMsMean: number;
  /** Mean time between new partitions in milliseconds; 0 for none. The caller creates them. */
  readonly partitionEveryMs: number;
  /** Mean duration of a partition in milliseconds. */
  readonly healAfterMs: number;
  /** Probability that a partition affects only one direction. */
  readonly partitionOneWay: number;
}

/** Disk faults at a crash. */
export interface DiskFaults {
  /**
   * Probability that a crash loses all unsynced data at the end of a file. Otherwise, a part
   * survives.
   */
  readonly loseUnsynced: number;
  /** Probability that the surviving part ends with damaged bytes. */
  readonly tear: number;
}

/** Process faults. The caller creates them. */
export interface ProcessFaults {
  /** Mean time between crashes in milliseconds; 0 for none. */
  readonly crashEveryMs: number;
  /** Mean time until a crashed process restarts, in milliseconds. */
  readonly restartAfterMs: number;
  /** Mean time between pauses of a process in milliseconds; 0 for none. */
  readonly pauseEveryMs: number;
  /** Mean length of a pause in milliseconds. */
  readonly pauseMs: number;
}

/** No network faults: a fixed delay of one millisecond. */
export const noNetworkFaults: NetworkFaults = Object.freeze({
  delayMsMin: 1,
  delayMsMean: 1,
  loss: 0,
  duplication: 0,
  reordering: 0,
  late: 0,
  lateMsMean: 0,
  partitionEveryMs: 0,
  healAfterMs: 0,
  partitionOneWay: 0,
});

/** A plan without faults. */
export const noFaults: FaultPlan = Object.freeze({
  network: noNetworkFaults,
  disk: Object.freeze({ loseUnsynced: 0, tear: 0 }),
  process: Object.freeze({ crashEveryMs: 0, restartAfterMs: 0, pauseEveryMs: 0, pauseMs: 0 }),
});

/** Upper limits for {@link drawFaultPlan}. */
export interface FaultPlanBounds {
  /** Default 20 ms. */
  readonly delayMsMeanMax?: number;
  /** Default 0.2. */
  readonly lossMax?: number;
  /**
   * Typical time between two events of one kind (partition, crash, pause) in milliseconds. Default
   * 10 000.
   */
  readonly periodMs?: number;
}

/**
 * Creates a random plan by swarm testing: half of the plans omit a given kind of fault. So some
 * runs combine few faults strongly, instead of all runs having a little of each.
 */
export function drawFaultPlan(random: Random, bounds: FaultPlanBounds = {}): FaultPlan {
  const periodMs = bounds.periodMs ?? 10_000;
  const lossMax = bounds.lossMax ?? 0.2;
  const delayMsMin = random.range(0.1, 2);
  const delayMsMeanMax = Math.max(delayMsMin, bounds.delayMsMeanMax ?? 20);
  const amount = (max: number): number => (random.chance(0.5) ? random.range(0, max) : 0);
  const every = (): number => (random.chance(0.5) ? random.range(periodMs / 4, periodMs * 2) : 0);
  return {
    network: {
      delayMsMin,
      delayMsMean: random.range(delayMsMin, delayMsMeanMax),
      loss: amount(lossMax),
      duplication: amount(0.2),
      reordering: amount(0.5),
      // Late packets are opt-in: the caller enables them for the few runs that need them.
      late: 0,
      lateMsMean: 0,
      partitionEveryMs: every(),
      healAfterMs: random.range(periodMs / 20, periodMs / 2),
      partitionOneWay: amount(1),
    },
    disk: { loseUnsynced: amount(1), tear: amount(1) },
    process: {
      crashEveryMs: every(),
      restartAfterMs: random.range(periodMs / 100, periodMs / 2),
      pauseEveryMs: every(),
      pauseMs: random.range(periodMs / 100, periodMs / 5),
    },
  };
}
