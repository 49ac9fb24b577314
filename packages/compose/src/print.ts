import { Document, type Node, Pair, Scalar, YAMLMap, YAMLSeq } from "yaml";
import type { ComposeModel } from "./model/project.ts";
import { project } from "./shapes/project.ts";
import { readPlain } from "./yaml/scalars.ts";

/**
 * Prints a model as `docker compose config` does, with `$$` for `$`. The YAML is a Compose file
 * that gives the same model. The JSON has `x-` keys only at the top, and no top-level `models`.
 */
export function printModel(model: ComposeModel, format: "json" | "yaml"): string {
  const printed = project.print?.(model, format) as object;
  if (format === "json") {
    const extensions = Object.fromEntries(
      Object.entries(model).filter(([key]) => key.startsWith("x-")),
    );
    return `${escape(JSON.stringify({ ...printed, models: undefined, ...extensions }, undefined, 2))}\n`;
  }
  const document = new Document(toNode(printed, new Map()), { compat: "yaml-1.1" });
  return document.toString({ lineWidth: 0, directives: false });
}

/**
 * Converts a value to a YAML node. The library's own conversion takes three times as long. Equal
 * values share a node in `scalars`.
 */
function toNode(value: unknown, scalars: Map<unknown, Scalar>): Node {
  if (Array.isArray(value)) {
    return Object.assign(new YAMLSeq(), { items: value.map((item) => toNode(item, scalars)) });
  }
  if (typeof value !== "object" || value === null) {
    return toScalar(typeof value === "string" ? escape(value) : value, scalars);
  }
  const items = Object.entries(value)
    .filter(([, item]) => item !== undefined)
    .map(([key, item]) => new Pair(toScalar(key, scalars), toNode(item, scalars)));
  return Object.assign(new YAMLMap(), { items });
}

function toScalar(value: unknown, scalars: Map<unknown, Scalar>): Scalar {
  let scalar = scalars.get(value);
  if (scalar !== undefined) return scalar;
  scalar = new Scalar(value);
  if (typeof value === "string" && readPlain(value).kind !== "string") scalar.type = "QUOTE_DOUBLE";
  scalars.set(value, scalar);
  return scalar;
}

function escape(text: string): string {
  return text.replaceAll("$", () => "$$");
}
