import { EngineApiError } from "../errors.ts";
import type { ApiVersion } from "./exchange.ts";

/** The newest supported version of the Engine API: that of Docker 28. */
export const API_VERSION = "1.50";
/** The oldest supported version. */
export const API_VERSION_MIN = "1.24";

/**
 * Splits `/v1.44/services` into version and the rest. Without a version in the path, the newest one
 * applies.
 * @throws EngineApiError 400 if the version is too new.
 */
export function splitVersion(path: string): {
  readonly version: ApiVersion;
  readonly rest: string;
} {
  const [, text = API_VERSION, rest = path] = /^\/v([0-9][0-9.]*)(\/.*)$/.exec(path) ?? [];
  const version = parseVersion(text);
  if (isOlder(parseVersion(API_VERSION), version)) {
    throw new EngineApiError(
      400,
      `client version ${text} is too new. Maximum supported API version is ${API_VERSION}`,
    );
  }
  return { version, rest };
}

/** The newest version that both this API and the node's Docker Engine support. */
export function commonApiVersion(ofEngine: string): string {
  return isOlder(parseVersion(ofEngine), parseVersion(API_VERSION)) ? ofEngine : API_VERSION;
}

/** The oldest version that both support. */
export function commonApiVersionMin(ofEngine: string): string {
  const isNewer = isOlder(parseVersion(API_VERSION_MIN), parseVersion(ofEngine));
  return isNewer ? ofEngine : API_VERSION_MIN;
}

/**
 * The error text for a client whose version is too old, else `undefined`. Such old clients expect
 * plain text.
 */
export function refuseOldVersion({ major, minor }: ApiVersion): string | undefined {
  if (!isOlder({ major, minor }, parseVersion(API_VERSION_MIN))) return undefined;
  return (
    `client version ${major}.${minor} is too old. Minimum supported API version is ${API_VERSION_MIN}, please upgrade` +
    " your client to a newer version"
  );
}

function parseVersion(text: string): ApiVersion {
  const [major = "0", minor = "0"] = text.split(".");
  return { major: Number(major), minor: Number(minor) };
}

function isOlder(a: ApiVersion, b: ApiVersion): boolean {
  return a.major < b.major || (a.major === b.major && a.minor < b.minor);
}

/** Whether the client's version is at least `1.minor`. */
export function speaksAtLeast(version: ApiVersion, minor: number): boolean {
  return version.major > 1 || version.minor >= minor;
}
