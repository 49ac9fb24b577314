import type { Node } from "@waggle/swarm-state";
import { parseIpv4, parseIpv6 } from "@waggle/swarm-state/internal";
import { hostOf } from "../addressing/host-port.ts";

/** A placement constraint: a node attribute must, or must not, have a value. */
export interface Constraint {
  readonly key: string;
  readonly operator: "==" | "!=";
  readonly value: string;
}

const keyPattern = /^[a-z_][a-z0-9\-_.]+$/i;
const valuePattern = /^[a-z0-9:\-_\s.*()?+[\]\\^$|/]+$/i;

/**
 * Parses `key == value` or `key != value`. Spaces are optional. Returns `undefined` if the text is
 * invalid.
 */
export function parseConstraint(text: string): Constraint | undefined {
  const at = text.search(/[=!]=/);
  if (at < 0) return undefined;
  const operator = text.startsWith("==", at) ? "==" : "!=";
  const key = text.slice(0, at).trim();
  const value = text.slice(at + 2).trim();
  if (!keyPattern.test(key) || !valuePattern.test(value)) return undefined;
  return { key, operator, value };
}

/**
 * Returns a function that tells whether a node meets all constraints. Values are compared
 * literally, ignoring case. A missing label equals the empty string. No node meets an invalid
 * constraint or one with an unknown attribute.
 */
export function createConstraintMatcher(constraints: readonly string[]): (node: Node) => boolean {
  const tests = constraints.map((text) => {
    const constraint = parseConstraint(text);
    return constraint === undefined ? undefined : createTest(constraint);
  });
  return (node) => tests.every((test) => test?.(node) === true);
}

function createTest({ key, operator, value }: Constraint): ((node: Node) => boolean) | undefined {
  const wanted = operator === "==";
  if (key.toLowerCase() === "node.ip") {
    const inRange = createIpMatcher(value);
    if (inRange === undefined) return undefined;
    return (node) => inRange(hostOf(node.status.address)) === wanted;
  }
  const read = attributeOf(key);
  if (read === undefined) return undefined;
  const normalise =
    key.toLowerCase() === "node.platform.arch"
      ? commonArchitecture
      : (text: string): string => text.toLowerCase();
  const expected = normalise(value);
  return (node) => (normalise(read(node)) === expected) === wanted;
}

/**
 * Returns a function that reads the attribute, e.g. `node.labels.zone`. `undefined` for an unknown
 * key.
 */
export function attributeOf(key: string): ((node: Node) => string) | undefined {
  const lowered = key.toLowerCase();
  switch (lowered) {
    case "node.id":
      return (node) => node.id;
    case "node.hostname":
      return (node) => node.description?.hostname ?? "";
    case "node.role":
      return (node) => (node.manager === undefined ? "worker" : "manager");
    case "node.platform.os":
      return (node) => node.description?.platform.os ?? "";
    case "node.platform.arch":
      return (node) => node.description?.platform.architecture ?? "";
    default:
      return labelOf(key, lowered);
  }
}

function labelOf(key: string, lowered: string): ((node: Node) => string) | undefined {
  for (const prefix of ["node.labels.", "engine.labels."]) {
    if (!lowered.startsWith(prefix) || key.length === prefix.length) continue;
    const label = key.slice(prefix.length);
    return prefix === "node.labels."
      ? (node) => ownValue(node.spec.labels, label)
      : (node) => ownValue(node.description?.engine.labels ?? {}, label);
  }
  return undefined;
}

function ownValue(labels: Readonly<Record<string, string>>, label: string): string {
  return Object.hasOwn(labels, label) ? (labels[label] ?? "") : "";
}

/** Docker, Go, Node and `uname` have different names for the same architecture. */
const GO_NAMES: ReadonlyMap<string, string> = new Map([
  ["x86_64", "amd64"],
  ["x64", "amd64"],
  ["aarch64", "arm64"],
]);

/** Returns one name for all names of the same architecture, in lower case. */
export function commonArchitecture(name: string): string {
  const lowered = name.toLowerCase();
  return GO_NAMES.get(lowered) ?? lowered;
}

interface IpAddress {
  readonly bits: 32 | 128;
  readonly value: bigint;
}

/**
 * Parses an IP address or CIDR range and returns a function that tells whether an address matches.
 * `undefined` if malformed.
 */
export function createIpMatcher(text: string): ((address: string) => boolean) | undefined {
  const [base, prefix, ...rest] = text.split("/");
  const network = parseIp(base ?? "");
  if (network === undefined || rest.length > 0) return undefined;
  if (prefix !== undefined && !/^\d{1,3}$/.test(prefix)) return undefined;
  const length = prefix === undefined ? network.bits : Number(prefix);
  if (length > network.bits) return undefined;
  const shift = BigInt(network.bits - length);
  return (address) => {
    const ip = parseIp(address);
    return ip?.bits === network.bits && ip.value >> shift === network.value >> shift;
  };
}

function parseIp(text: string): IpAddress | undefined {
  const value = text.includes(":") ? parseIpv6(text) : parseIpv4(text);
  if (value === undefined) return undefined;
  return { bits: text.includes(":") ? 128 : 32, value: BigInt(value) };
}
