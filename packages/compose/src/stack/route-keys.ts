import { isIP } from "node:net";
import { domainToASCII } from "node:url";
import { suggest } from "../shapes/suggest.ts";
import { parseBytes, parseDuration } from "../units.ts";

interface Key {
  /** Returns the value of the label, or undefined if the text is wrong. */
  readonly read: (text: string) => string | undefined;
  /** Converts a list or a mapping to a text for `read`. Without it, only a scalar is accepted. */
  readonly join?: (given: object) => string | undefined;
  readonly expected: string;
}

const HEADER = /^[a-z][\w.-]*:[\t -~]*$/i;

const HOST: Key = {
  read: (text) => {
    const name = /[\s/:*?#@\\]/.test(text) ? "" : domainToASCII(text).replace(/\.$/, "");
    return /^[a-z\d-]+(?:\.[a-z\d-]+)*$/.exec(name)?.[0];
  },
  expected: "a host name such as shop.example.com, without scheme, port, path or `*`",
};
const HOST_OR_WILDCARD: Key = {
  read: (text) => {
    const star = text.startsWith("*.") ? "*." : "";
    const name = HOST.read(text.slice(star.length));
    return name && star + name;
  },
  expected: 'a host name such as shop.example.com or "*.example.com", without scheme, port or path',
};
const PATH: Key = {
  read: (text) =>
    /^(?:\/[\w.~@:+,=-]+)*\/?$/.test(text) ? text.replace(/(?<=.)\/$/, "") : undefined,
  expected: "a prefix such as /api, without patterns",
};
const FLAG: Key = {
  read: (text) => /^(?:true|false)$/.exec(text)?.[0],
  expected: "`true` or `false`",
};

/** A key whose value names a secret. */
export const SECRET: Key = { read: (text) => text, expected: "the name of a secret" };

/** The keys of a route in `x-routes`. */
export const KEYS: Readonly<Record<string, Key>> = {
  host: HOST_OR_WILDCARD,
  port: {
    read: (text) => (/^[1-9]\d*$/.test(text) && Number(text) <= 65_535 ? text : undefined),
    expected: "the port on which the service listens, from 1 to 65535",
  },
  path: PATH,
  protocol: {
    read: (text) => /^(?:http|h2c)$/.exec(text)?.[0],
    expected: "`http`, or `h2c` for gRPC",
  },
  redirect: HOST,
  tls: FLAG,
  max_body: {
    read: (text) => ((parseBytes(text) ?? 0) > 0 ? String(parseBytes(text)) : undefined),
    expected: "a size such as 10m",
  },
  hold: {
    read: (text) => {
      const seconds = Math.ceil((parseDuration(text) ?? -1e9) / 1e9);
      return seconds >= 0 && seconds <= 600 ? `${seconds}s` : undefined;
    },
    expected: "a duration such as 45s, up to 10m",
  },
  check: {
    read: (text) => /^(?:false|\/(?!\/)[\w.~@:+,;=&?%/-]{0,254})$/.exec(text)?.[0],
    expected: "a path such as /up, or `false`",
  },
  sticky: {
    read: (text) => /^(?:cookie|address|true|false)$/.exec(text)?.[0],
    expected: "`cookie`, or `address` for clients without cookies",
  },
  strip_prefix: {
    read: (text) => FLAG.read(text) ?? PATH.read(text),
    expected: "`true`, or the start of `path` that is removed",
  },
  compress: FLAG,
  allow: {
    join: (given) => (Array.isArray(given) ? joinAll(given.map(scalarText), ",") : undefined),
    read: (text) => {
      const items = text.split(/[\s,]+/).filter((item) => item !== "");
      return items.length > 0 && items.every(isSubnet) ? items.join(",") : undefined;
    },
    expected: "a list of IP addresses or subnets, such as [203.0.113.7, 10.0.0.0/8]",
  },
  response_headers: {
    join: (given) => joinAll(Object.entries(given).map(headerLine), "\n"),
    read: (text) => (text.split("\n").every((line) => HEADER.test(line)) ? text : undefined),
    expected:
      'a mapping of header names to ASCII values, such as { X-Frame-Options: DENY }. The value "" removes a header',
  },
  password: SECRET,
  certificate: SECRET,
  key: SECRET,
};

/** The keys that concern tasks, and so have no effect in a redirect. */
export const TASK_KEYS: readonly string[] = [
  "port",
  "protocol",
  "max_body",
  "hold",
  "check",
  "password",
  "sticky",
  "strip_prefix",
  "compress",
];

/** What other tools call the keys. */
const SYNONYMS: Readonly<Record<string, string>> = {
  domain: "host",
  hostname: "host",
  target: "port",
  prefix: "path",
  ssl: "tls",
  https: "tls",
  cert: "certificate",
  health: "check",
  healthcheck: "check",
  health_check: "check",
  auth: "password",
  max_body_size: "max_body",
  affinity: "sticky",
  strip: "strip_prefix",
  gzip: "compress",
  compression: "compress",
  allowlist: "allow",
  allow_list: "allow",
  whitelist: "allow",
  headers: "response_headers",
};

/** The value of the key's label. `undefined` if `given` is not what the key expects. */
export function labelValueOf({ read, join }: Key, given: unknown): string | undefined {
  const text = typeof given === "object" && given !== null ? join?.(given) : scalarText(given);
  return text === undefined || text === "" ? undefined : read(text);
}

/** The message for a key that routes do not have. */
export function unknownKey(name: string): string {
  const meant = Object.hasOwn(SYNONYMS, name) ? SYNONYMS[name] : undefined;
  const known = meant ?? /"(.+)"/.exec(suggest(name, Object.keys(KEYS)))?.[1];
  return `a route has no such key. ${known ? `Write \`${known}\`` : `It has ${Object.keys(KEYS).join(", ")}`}`;
}

function scalarText(given: unknown): string | undefined {
  return ["string", "number", "boolean"].includes(typeof given) ? String(given) : undefined;
}

function joinAll(texts: readonly (string | undefined)[], separator: string): string | undefined {
  return texts.includes(undefined) ? undefined : texts.join(separator);
}

/** A long value, such as a content security policy, may be written on several lines. */
function headerLine([name, given]: [string, unknown]): string | undefined {
  const value = scalarText(given)
    ?.trim()
    .replaceAll(/ *\n\s*/g, " ");
  return value === undefined || /[\s:]/.test(name) ? undefined : `${name}: ${value}`;
}

/** Whether a text is an IP address or a subnet. */
export function isSubnet(text: string): boolean {
  const [, address = "", bits = "0"] = /^([\da-f.:]+)(?:\/(\d+))?$/i.exec(text) ?? [];
  return isIP(address) !== 0 && Number(bits) <= (isIP(address) === 4 ? 32 : 128);
}
