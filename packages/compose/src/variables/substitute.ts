import { ComposeError, type SourceLocation } from "../errors.ts";
import { checkDepth, type LoadContext } from "../load-context.ts";
import type { VariableReference } from "../model/project.ts";
import { mapItems, mapValues, type Node } from "../tree.ts";

/** Where references get their values. */
export interface Variables {
  readonly lookup: (name: string) => string | undefined;
  readonly reading: LoadContext;
}

/** Replaces the references in all strings of a tree. Keys stay as they are. */
export function interpolate(node: Node, variables: Variables): Node {
  if (node.kind === "mapping") return mapValues(node, (child) => interpolate(child, variables));
  if (node.kind === "list") return mapItems(node, (item) => interpolate(item, variables));
  if (!node.text.includes("$")) return node;
  // Also `${DATA:-$PWD/data}`, if DATA has no value.
  const [start, outer] = /^(?:\$\{(?!PWD\b)(\w+):?-)?\$\{?PWD\b/.exec(node.text) ?? [];
  const beganWithPwd = start !== undefined && (outer === undefined || !variables.lookup(outer));
  const references: VariableReference[] = [];
  const text = substitute(node.text, node.place, variables, { replaced: references });
  return { ...node, text, beganWithPwd, references };
}

/**
 * Replaces `$A`, `${A}`, `${A:-default}`, `${A:+other}`, `${A:?message}`, these three without the
 * colon, and `$$`. Adds the outermost references to `replaced`.
 */
export function substitute(
  text: string,
  place: SourceLocation,
  variables: Variables,
  { depth = 0, replaced }: { depth?: number; replaced?: VariableReference[] } = {},
): string {
  checkDepth(depth, place);
  const { lookup, reading } = variables;
  const references = /\$(?:\$|([a-z_]\w*)|\{(?:([a-z_]\w*)(\}|:?[-+?]))?)/gi;
  let result = "";
  let done = 0;
  const blank = new Set<string>();
  for (let match = references.exec(text); match !== null; match = references.exec(text)) {
    const [start, bare, name = bare, operator = "}"] = match;
    result += text.slice(done, match.index);
    done = references.lastIndex;
    if (start === "$$") {
      result += "$";
      continue;
    }
    if (name === undefined) throw malformed(place);
    let value = lookup(name);
    if (operator !== "}") {
      const end = findClosingBrace(text, done);
      if (end === undefined) throw malformed(place);
      const isSet = value !== undefined && (value !== "" || !operator.startsWith(":"));
      if (isSet === operator.endsWith("+")) {
        value = substitute(text.slice(done, end), place, variables, { depth: depth + 1 });
      }
      if (!isSet && operator.endsWith("?")) {
        const reason = value ? `: ${value.replace(/\.$/, "")}` : "";
        const message = `the variable ${name} needs a value${reason}. Set it in the shell or in .env, or store it with \`swarm-node env set\` or \`swarm-node env import .env\`.`;
        throw new ComposeError("variable", message, place);
      }
      done = references.lastIndex = end + 1;
    } else if (value === undefined) {
      reading.lacksVariable = true;
      reading.notice(`the variable ${name} is not set, so it is empty.`, place, name);
    }
    reading.countText(value ?? "", place);
    replaced?.push({
      written: text.slice(match.index, done),
      value: operator === "}" ? value : (value ?? ""),
      start: result.length,
    });
    result += value ?? "";
    if (!value && !operator.endsWith("+")) blank.add(name);
  }
  result += text.slice(done);
  for (const name of blank) reading.blanks.push({ name, text: result });
  return result;
}

/**
 * Finds the end of a variable reference. As in Compose, the character after `{` is no brace, and if
 * the braces of the line do not balance, its last one closes.
 */
function findClosingBrace(text: string, start: number): number | undefined {
  let open = 1;
  let last: number | undefined;
  for (let index = start; index < text.length && text[index] !== "\n" && open > 0; index += 1) {
    if (text[index] === "{" && text[index - 1] !== "{") open += 1;
    if (text[index] !== "}") continue;
    last = index;
    if (text[index - 1] !== "{") open -= 1;
  }
  return last;
}

function malformed(place: SourceLocation): ComposeError {
  const message =
    "a reference to a variable is malformed. Write ${NAME} or ${NAME:-default}, or $$ for a dollar sign.";
  return new ComposeError("variable", message, place);
}
