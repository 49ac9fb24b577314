import { DerError, encode, Tag, type Element } from "./der.ts";

const pattern = /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)Z$/;

/**
 * Writes a time in whole seconds: UTCTime until 2049, GeneralizedTime from 2050 on, as RFC 5280
 * requires.
 */
export function encodeTime(timeMs: number): Buffer {
  const time = new Date(timeMs);
  const digits = time.toISOString().replace(/\.\d+Z$|[^\d]/gu, "");
  const year = time.getUTCFullYear();
  return year >= 1950 && year < 2050
    ? encode(Tag.utcTime, Buffer.from(`${digits.slice(2)}Z`, "latin1"))
    : encode(Tag.generalizedTime, Buffer.from(`${digits}Z`, "latin1"));
}

/** Reads a time as milliseconds since 1970. */
export function decodeTime({ tag, body }: Element): number {
  const text = body.toString("latin1");
  const century = Number(text.slice(0, 2)) < 50 ? "20" : "19";
  const [, ...parts] = pattern.exec(tag === Tag.utcTime ? century + text : text) ?? [];
  if (parts.length === 0 || (tag !== Tag.utcTime && tag !== Tag.generalizedTime)) {
    throw new DerError("a date in it is invalid");
  }
  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0] = parts.map(Number);
  return Date.UTC(year, month - 1, day, hour, minute, second);
}

/** Writes a time for messages, such as `2026-12-23T10:00:00Z`. */
export function formatTime(timeMs: number): string {
  return `${new Date(timeMs).toISOString().slice(0, 19)}Z`;
}
