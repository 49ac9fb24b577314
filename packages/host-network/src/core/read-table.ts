import { element, type Resource, type TableSet } from "./resource.ts";
import type { Steps } from "./steps.ts";
import { USED_SENTINELS, USED_SET } from "./table.ts";

/** A key or value, or a part of it, in the output of `nft -j`. */
type Value = string | number | null | readonly Value[] | Fields;

interface Fields {
  readonly [name: string]: Value;
}

interface Listing {
  readonly nftables: readonly {
    readonly set?: NamedSet;
    readonly map?: NamedSet;
    readonly chain?: { readonly name: string };
    readonly rule?: { readonly chain: string; readonly expr: Value };
  }[];
}

interface NamedSet {
  readonly name: string;
  readonly elem?: readonly Value[];
}

/** The nftables table in the kernel. */
export interface FoundTable {
  readonly resources: readonly Resource[];
  /** The rules that do not depend on the state, as one string. */
  readonly staticRules: string;
}

/**
 * Parses the output of `nft -j list table`.
 * @param staticChains Names of the chains that do not depend on the state.
 */
export function* readTable(listing: string, staticChains: readonly string[]): Steps<FoundTable> {
  const { nftables } = JSON.parse(listing) as Listing;
  const isStatic = new Set(staticChains);
  const staticRules: string[] = [];
  const balancers = new Map<string, number[]>();
  const resources: Resource[] = [];
  for (const { set, map, chain, rule } of nftables) {
    const { name = "", elem = [] } = set ?? map ?? {};
    for (const listed of elem) {
      const found = elementOf(name as TableSet, listed);
      if (!isAddedByRule(found)) resources.push(found);
      yield;
    }
    if (chain !== undefined && !isStatic.has(chain.name)) balancers.set(chain.name, []);
    if (rule === undefined) continue;
    yield;
    const text = JSON.stringify(rule.expr);
    if (isStatic.has(rule.chain)) staticRules.push(`${rule.chain} ${text}`);
    else balancers.get(rule.chain)?.push(Number(/"mod":(\d+)/.exec(text)?.[1] ?? 0));
  }
  for (const [chain, rules] of balancers) {
    const [targets = 0] = rules.length === 1 ? rules : [];
    resources.push({ kind: "balancer", chain, targets });
  }
  return { resources, staticRules: staticRules.join("\n") };
}

function isAddedByRule(resource: Resource): boolean {
  if (resource.kind !== "element" || !resource.set.startsWith(USED_SET)) return false;
  return !Object.values<string>(USED_SENTINELS).includes(resource.key);
}

function elementOf(set: TableSet, listed: Value): Resource {
  const [key, value] = Array.isArray(listed) ? (listed as readonly Value[]) : [listed];
  const keyText = textOf(key ?? null);
  // A table from before 0.2.0 has a set of VXLAN ids instead of a map.
  const noValue = set.startsWith("vxlan_ids") ? keyText : "";
  return element(set, keyText, value === undefined ? noValue : textOf(value));
}

/** nft prints a `classid` as `none`, or as its hexadecimal halves: `1:a`. */
function withoutClassId(text: string): string {
  if (text === "none") return "0";
  const [, high, low = ""] = /^([\da-f]{1,4}):([\da-f]{1,4})$/.exec(text) ?? [];
  return high === undefined ? text : String(Number.parseInt(high + low.padStart(4, "0"), 16));
}

/** Converts a value to the syntax of nft commands. */
function textOf(value: Value): string {
  if (value === null) return "";
  if (typeof value !== "object") return withoutClassId(String(value));
  if (Array.isArray(value)) return (value as readonly Value[]).map(textOf).join(" . ");
  const { concat, prefix, range, goto, jump, elem } = value as Partial<Record<string, Value>>;
  if (concat !== undefined) return textOf(concat);
  if (prefix !== undefined) {
    return `${textOf(field(prefix, "addr"))}/${textOf(field(prefix, "len"))}`;
  }
  if (Array.isArray(range)) return (range as readonly Value[]).map(textOf).join("-");
  if (goto !== undefined) return `goto ${textOf(field(goto, "target"))}`;
  if (jump !== undefined) return `jump ${textOf(field(jump, "target"))}`;
  // Another program may have added a comment or a timeout.
  return elem === undefined ? JSON.stringify(value) : textOf(field(elem, "val"));
}

function field(value: Value, name: string): Value {
  return (value as Partial<Record<string, Value>>)[name] ?? null;
}
