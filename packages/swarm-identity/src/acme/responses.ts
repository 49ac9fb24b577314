import { ACME_URL_LENGTH_MAX } from "../limits.ts";
import { AcmeError } from "./errors.ts";

/** An unvalidated JSON object from the ACME server. */
export type Fields = Readonly<Record<string, unknown>>;

/** Returns the value if it is an object, and otherwise an empty object. */
export function fieldsOf(value: unknown): Fields {
  return typeof value === "object" && value !== null ? (value as Fields) : {};
}

export function itemsOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

export function parseFields(body: string): Fields {
  try {
    return fieldsOf(JSON.parse(body));
  } catch {
    return {};
  }
}

export function isUrl(value: unknown): value is string {
  if (typeof value !== "string" || value.length > ACME_URL_LENGTH_MAX) return false;
  return /^https?:\/\/[!-~]+$/.test(value) && URL.canParse(value);
}

/** Validates a URL from the server. ACME requires HTTPS. */
export function requireUrl(value: unknown, what: string): string {
  if (isUrl(value) && value.startsWith("https:")) return value;
  throw new AcmeError("unavailable", `the answer has no HTTPS address for ${what}`);
}

/**
 * Reads a problem document (RFC 7807). A subproblem for a single name is preferred, because it is
 * more specific.
 */
export function problemOf(value: unknown): { readonly type: string; readonly detail: string } {
  const whole = fieldsOf(value);
  const { type, detail } = fieldsOf(itemsOf(whole["subproblems"])[0] ?? whole);
  return {
    type:
      /^urn:ietf:params:acme:error:(\w{1,40})$/.exec(typeof type === "string" ? type : "")?.[1] ??
      "",
    detail: typeof detail === "string" ? detail : "",
  };
}

/**
 * Parses `Retry-After`. A date is compared with the server's own clock, so local clock skew does
 * not matter.
 */
export function retryAfterOf(
  headers: Readonly<Record<string, string | undefined>>,
): number | undefined {
  const { "retry-after": text = "", date = "" } = headers;
  const delayMs = /^\d{1,10}$/.test(text)
    ? Number(text) * 1_000
    : Date.parse(text) - Date.parse(date);
  return Number.isNaN(delayMs) ? undefined : Math.max(0, delayMs);
}
