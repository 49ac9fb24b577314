// Prints the override file.
import { relative } from "node:path";
import { Document, isMap, type Node } from "yaml";
import type { Route } from "./outcome.ts";
import type { Remark } from "./settings.ts";

/** An allow list that admits nobody, since no client has this address. */
const NOBODY = "0.0.0.0/32";

/** Creates the YAML document that will hold the override. */
export function createDocument(): Document {
  return new Document(undefined, { compat: "yaml-1.1", aliasDuplicateObjects: false });
}

/** Creates an item of `x-routes`. `password` is the key of a secret. */
export function routeNode(document: Document, route: Route, password: string | undefined): Node {
  const { host, path, tls, keys, stripped, closedBy } = route;
  const { port } = keys;
  const node = document.createNode({
    host: host.written,
    path: path.text === "/" ? undefined : path.written,
    ...keys,
    ...(typeof port === "string" && /^\d+$/.test(port) && { port: Number(port) }),
    strip_prefix: stripped === path.text || stripped,
    password,
    tls: tls ? undefined : false,
    ...(closedBy.length > 0 && { allow: NOBODY }),
  });
  if (closedBy.length > 0 && isMap(node)) {
    const reasons = [...new Set(closedBy.map(({ message }) => message))];
    node.commentBefore = commentOf(["CLOSED: `allow` admits nobody, because of", ...reasons]);
  }
  return node;
}

/** Prints the document, with the remarks as comments. Their paths are relative to `directory`. */
export function printOverride(
  document: Document,
  remarks: readonly Remark[],
  directory: string,
): string {
  document.commentBefore = commentOf([
    "Replaces Traefik by routes. Name this file last, after the project's own.",
    ...remarks.map((remark) => describeRemark(remark, directory)),
  ]);
  return document.toString({ lineWidth: 0, directives: false });
}

/** Returns the line of a remark. */
export function describeRemark({ needsEdit, place, message }: Remark, directory: string): string {
  const where = place && `${relative(directory, place.file)}:${place.line}: `;
  return `${needsEdit ? "TO DO" : "Note"}: ${where ?? ""}${message}`;
}

function commentOf(lines: readonly string[]): string {
  return lines.map((line) => ` ${line.replace(/\s+/g, " ")}`).join("\n");
}
