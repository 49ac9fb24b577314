import { Packer } from "../../codec/msgpack/packer.ts";
import { readValue } from "../../codec/msgpack/read-value.ts";
import { CodecError } from "../../errors.ts";
import { MessageBody, numberOf } from "./body.ts";

/**
 * A position in a space where distances are round-trip times in seconds. It gives an estimate
 * between any two members without a measurement; `serf rtt` uses it.
 */
export interface Coordinate {
  readonly vector: readonly number[];
  /**
   * The part of each round trip that does not depend on the other member: this member's access
   * link.
   */
  readonly height: number;
  /** Average difference between measured round trips and distances. */
  readonly adjustment: number;
  /** Relative error of the distance; 1.5 if nothing is known. */
  readonly error: number;
}

/** Serf's values. Members with other values are incompatible. */
const DIMENSIONS = 8;
export const HEIGHT_MIN = 1e-5;
export const ERROR_MAX = 1.5;

/** The initial position of every member. */
export const origin: Coordinate = {
  vector: Array.from({ length: DIMENSIONS }, () => 0),
  height: HEIGHT_MIN,
  adjustment: 0,
  error: ERROR_MAX,
};

/** The distance without adjustments. */
export function rawDistance(a: Coordinate, b: Coordinate): number {
  return Math.hypot(...difference(a, b)) + a.height + b.height;
}

/** The estimated round-trip time between two members, in seconds. */
export function distance(a: Coordinate, b: Coordinate): number {
  const raw = rawDistance(a, b);
  const adjusted = raw + a.adjustment + b.adjustment;
  return adjusted > 0 ? adjusted : raw;
}

/** The vector from `b` to `a`. */
export function difference(a: Coordinate, b: Coordinate): number[] {
  return a.vector.map((value, at) => value - (b.vector[at] ?? 0));
}

/** Whether all values are finite numbers. */
export function isFinitePosition({ vector, height, adjustment, error }: Coordinate): boolean {
  return [...vector, height, adjustment, error].every(Number.isFinite);
}

/** Version of the encoding. */
const MARK = 1;
const packer = new Packer(1024);

/** Encodes a coordinate for the ack of a ping. Do not modify the bytes. */
export function encodeCoordinate({ vector, height, adjustment, error }: Coordinate): Uint8Array {
  packer.begin();
  packer.byte(MARK);
  packer.map(4);
  packer.text("Adjustment");
  packer.double(adjustment);
  packer.text("Error");
  packer.double(error);
  packer.text("Height");
  packer.double(height);
  packer.text("Vec");
  packer.list(vector.length);
  for (const value of vector) packer.double(value);
  return packer.take();
}

/** Decodes a coordinate from another member. @throws CodecError */
export function decodeCoordinate(bytes: Uint8Array): Coordinate {
  if (bytes[0] !== MARK) {
    throw new CodecError("unsupported", "the coordinate has an unknown version");
  }
  const body = new MessageBody(readValue(bytes, 1).value);
  const coordinate = {
    vector: body.list("Vec").map(numberOf),
    height: body.number("Height"),
    adjustment: body.number("Adjustment"),
    error: body.number("Error"),
  };
  const { vector, height, error } = coordinate;
  if (vector.length === DIMENSIONS && height >= 0 && error >= 0 && isFinitePosition(coordinate)) {
    return coordinate;
  }
  throw new CodecError("malformed", "the coordinate is not a finite position");
}
