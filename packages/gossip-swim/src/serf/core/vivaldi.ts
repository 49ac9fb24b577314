import type { RandomSource } from "../../options.ts";
import {
  type Coordinate,
  difference,
  distance,
  ERROR_MAX,
  HEIGHT_MIN,
  isFinitePosition,
  origin,
  rawDistance,
} from "./coordinate.ts";

/* Serf's constants; times are in seconds. */
const ROUND_TRIP_MAX = 10;
/** The median of this many round trips to the same member is used. */
const ROUND_TRIPS = 3;
/** Maximum share by which one measurement changes error and position. */
const ERROR_SHARE = 0.25;
const POSITION_SHARE = 0.25;
/** Number of measurements for the adjustment. */
const ADJUSTMENT_WINDOW = 20;
/**
 * The farther a coordinate is beyond this distance, the stronger it is pulled towards the origin.
 * Otherwise all coordinates would drift away together.
 */
const GRAVITY_REACH = 150;
/** Smaller values must not be used as divisors. */
const TINY = 1e-6;

/**
 * Estimates this node's position from round trips to members with known positions. The algorithm is
 * Vivaldi with Serf's additions: height, adjustment, and gravity towards the origin.
 */
export class Vivaldi {
  readonly #random: RandomSource;
  #own: Coordinate = origin;
  /** Latest round trips per member. The caller removes members that are gone. */
  readonly #roundTrips = new Map<string, readonly number[]>();
  /** Differences between the latest round trips and distances. */
  #excesses: readonly number[] = [];

  constructor(random: RandomSource) {
    this.#random = random;
  }

  get own(): Coordinate {
    return this.#own;
  }

  /** Adds a measured round trip to a member. */
  measure(name: string, seconds: number, other: Coordinate): void {
    if (!(seconds >= 0 && seconds <= ROUND_TRIP_MAX)) return;
    const roundTrip = Math.max(this.#median(name, seconds), TINY);
    const near = this.#approach(other, roundTrip);
    const excess = roundTrip - rawDistance(near, other);
    this.#excesses = [...this.#excesses, excess].slice(-ADJUSTMENT_WINDOW);
    const sum = this.#excesses.reduce((total, each) => total + each, 0);
    const adjusted = { ...near, adjustment: sum / (2 * ADJUSTMENT_WINDOW) };
    const pull = (distance(origin, adjusted) / GRAVITY_REACH) ** 2;
    const own = this.#push(adjusted, origin, -pull);
    this.#own = isFinitePosition(own) ? own : origin;
  }

  forget(name: string): void {
    this.#roundTrips.delete(name);
  }

  #median(name: string, seconds: number): number {
    const latest = [...(this.#roundTrips.get(name) ?? []), seconds].slice(-ROUND_TRIPS);
    this.#roundTrips.set(name, latest);
    return latest.toSorted((a, b) => a - b)[Math.floor(latest.length / 2)] ?? seconds;
  }

  /**
   * Moves so that the distance fits better. A more accurate position of the other member has more
   * influence.
   */
  #approach(other: Coordinate, roundTrip: number): Coordinate {
    const own = this.#own;
    const expected = distance(own, other);
    const relativeError = Math.abs(expected - roundTrip) / roundTrip;
    const weight = own.error / Math.max(own.error + other.error, TINY);
    const share = ERROR_SHARE * weight;
    const error = Math.min(ERROR_MAX, share * relativeError + own.error * (1 - share));
    return this.#push({ ...own, error }, other, POSITION_SHARE * weight * (roundTrip - expected));
  }

  /** Moves away from another position by `force`; towards it if negative. */
  #push(own: Coordinate, other: Coordinate, force: number): Coordinate {
    const apart = difference(own, other);
    const isApart = Math.hypot(...apart) > TINY;
    // At the same position, any direction will do.
    const direction = isApart ? apart : apart.map(() => this.#random.next() - 0.5);
    const step = force / Math.hypot(...direction);
    const height = isApart ? own.height + step * (own.height + other.height) : own.height;
    return {
      ...own,
      vector: own.vector.map((value, at) => value + step * (direction[at] ?? 0)),
      height: Math.max(HEIGHT_MIN, height),
    };
  }
}
