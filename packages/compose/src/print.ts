import { Document, visit } from "yaml";
import type { ComposeModel } from "./model/project.ts";
import { project } from "./shapes/project.ts";
import { readPlain } from "./yaml/scalars.ts";

/**
 * Prints a model as `docker compose config` does, with `$$` for `$`. The YAML is a Compose file that gives the same model. The JSON
 * has `x-` keys only at the top, and no top-level `models`.
 */
export function printModel(model: ComposeModel, format: "json" | "yaml"): string {
  const printed = project.print?.(model, format) as object;
  if (format === "json") {
    const extensions = Object.fromEntries(
      Object.entries(model).filter(([key]) => key.startsWith("x-")),
    );
    return `${escape(JSON.stringify({ ...printed, models: undefined, ...extensions }, undefined, 2))}\n`;
  }
  const document = new Document(printed, { aliasDuplicateObjects: false, compat: "yaml-1.1" });
  visit(document, {
    Scalar(role, node) {
      if (typeof node.value !== "string") return;
      if (readPlain(node.value).kind !== "string") node.type = "QUOTE_DOUBLE";
      if (role !== "key") node.value = escape(node.value);
    },
  });
  return document.toString({ lineWidth: 0 });
}

function escape(text: string): string {
  return text.replaceAll("$", () => "$$");
}
