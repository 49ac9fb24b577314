import { isIP } from "node:net";
import { childOf, fieldsOf, isScalar, listOf, type Node, type Scalar, textOf } from "../tree.ts";
import { list } from "./lists.ts";
import { struct } from "./mappings.ts";
import {
  type ValueContext,
  childContext,
  invalid,
  refined,
  type Shape,
  withShortForm,
} from "./shape.ts";
import { integer, string, stringOrNumber } from "./values.ts";

/** The number of values in a long-form port: a mapping, and five keys with their values. */
const VALUES_PER_PORT = 11;

const address = refined(string, (text, node, at) => {
  if (!isAddress(text)) throw invalid(node, at, `must be an IP address, not "${text}".`);
  return text;
});

const port = struct(
  {
    name: string,
    mode: string,
    host_ip: address,
    target: integer({ min: 0 }),
    published: stringOrNumber,
    protocol: string,
    app_protocol: string,
  },
  { required: ["target"], defaults: { mode: "ingress", protocol: "tcp" } },
);

/** The merge key of a port. For Compose, `published: 80` and `published: "80"` are two ports. */
function keyOf(item: Node): string {
  const { kind } = childOf(item, "published") ?? {};
  return [
    textOf(item, "host_ip") ?? "0.0.0.0",
    kind,
    textOf(item, "published"),
    textOf(item, "target"),
    textOf(item, "protocol") ?? "tcp",
  ].join(" ");
}

/** The `ports` of a service. */
export const ports: Shape = withShortForm(list(port, keyOf), (node, origin) => {
  if (node.kind !== "list") return undefined;
  const items = node.items.flatMap((item, index) =>
    isScalar(item) && item.kind !== "null" ? parsePorts(item, childContext(origin, index)) : item,
  );
  return listOf(items, node.place);
});

/** Reads `[[ADDRESS:]PUBLISHED:]TARGET[/PROTOCOL]`, in which ports may be ranges. */
function parsePorts(node: Scalar, at: ValueContext): Node[] {
  const refuse = (reason: string): Error => invalid(node, at, `is "${node.text}", but ${reason}.`);
  const parts = node.text.split(":");
  const [, targetText = "", protocolText = ""] = /^([^/]*)\/?(.*)$/s.exec(parts.pop() ?? "") ?? [];
  const publishedText = parts.pop() ?? "";
  const host = parts.join(":").replace(/^\[(.*)\]$/, "$1");
  const protocol = protocolText.toLowerCase() || "tcp";
  const targets = parseRange(targetText);
  const published = publishedText === "" ? [] : parseRange(publishedText);
  if (host !== "" && !isAddress(host)) throw refuse(`${host} is not an IP address`);
  if (!["tcp", "udp", "sctp"].includes(protocol)) {
    throw refuse("the protocol must be tcp, udp or sctp");
  }
  if (targets === undefined || published === undefined || targets[0] === 0) {
    throw refuse('it must be like "8080:80" or "127.0.0.1:8080:80/udp", with ports up to 65535');
  }
  if (targets.length > 1 && published.length > 0 && published.length !== targets.length) {
    throw refuse("its ranges differ in length");
  }
  at.reading.count(VALUES_PER_PORT * targets.length + published.length, node.place);
  const outOfRange =
    published.length > targets.length ? `${published[0]}-${published.at(-1)}` : undefined;
  return targets
    .map((target, index) => ({
      target: String(target),
      published: outOfRange ?? published[index]?.toString(),
    }))
    .sort((a, b) => (a.target < b.target ? -1 : 1))
    .map((pair) =>
      fieldsOf({ mode: "ingress", host_ip: host || undefined, ...pair, protocol }, node.place),
    );
}

function parseRange(text: string): number[] | undefined {
  const [, start, end = start] = /^(\d+)(?:-(\d+))?$/.exec(text) ?? [];
  const [first, last] = [Number(start), Number(end)];
  return first <= last && last <= 65_535
    ? Array.from({ length: last - first + 1 }, (_, index) => first + index)
    : undefined;
}

function isAddress(text: string): boolean {
  return isIP(text) !== 0 && !text.includes("%");
}
