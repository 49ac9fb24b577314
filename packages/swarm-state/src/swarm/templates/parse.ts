import type { TemplateBudget } from "./budget.ts";
import type { Bytes } from "./bytes.ts";
import { invalid, withLine } from "./errors.ts";
import type { Functions } from "./functions.ts";
import { nameOf, parsePipeline, type ParserState, type Pipeline } from "./parse-pipeline.ts";
import { Scanner } from "./scanner.ts";

/** Texts and actions. `offset` is the place of an action in the source. */
export type Body = readonly (Bytes | { readonly action: Action; readonly offset: number })[];

export type Action =
  | { readonly kind: "print"; readonly pipeline: Pipeline }
  | { readonly kind: "break" | "continue" }
  | { readonly kind: "template"; readonly name: Bytes; readonly pipeline: Pipeline | undefined }
  | Branch;

export interface Branch {
  readonly kind: "if" | "with" | "range";
  readonly pipeline: Pipeline;
  readonly body: Body;
  readonly otherwise: Body;
}

export interface Template {
  readonly body: Body;
  /** The bodies of `define` and `block`, by name. */
  readonly defined: ReadonlyMap<Bytes, Body>;
}

interface Scope extends ParserState {
  readonly defined: Map<Bytes, Body>;
  /** The names in `defined` whose bodies have more than spaces. */
  readonly filled: Set<Bytes>;
  readonly isTop: boolean;
  readonly isInRange: boolean;
}

const KEYWORD =
  /[ \t\r\n]*(?:if|with|range|else|end|break|continue|define|block|template)(?![\w\x80-\xff])(?=[\s.|(}])/y;

/** Reads a template in Go's language. @throws TemplateError */
export function parseTemplate(
  source: Bytes,
  functions: Functions,
  budget: TemplateBudget,
): Template {
  const scanner = new Scanner(source, budget);
  const defined = new Map<Bytes, Body>();
  const scope = {
    scanner,
    budget,
    functions,
    defined,
    filled: new Set<Bytes>(),
    variables: ["$"],
    isTop: true,
    isInRange: false,
  };
  try {
    const { body, end } = parseBody(scope);
    if (end !== undefined) throw invalid(`unexpected {{${end}}}`);
    return { body, defined };
  } catch (error) {
    throw withLine(error, source, scanner.offset);
  }
}

/** Reads up to the keyword that ends the body, or to the end of the source. */
function parseBody(scope: Scope): { body: Body; end: "else" | "end" | undefined } {
  const { scanner } = scope;
  const body: Body[number][] = [];
  for (;;) {
    const text = scanner.text();
    if (text !== "") body.push(text);
    const found = scanner.open();
    if (found === "end") return { body, end: undefined };
    if (found === "comment") continue;
    const { offset } = scanner;
    const keyword = scanner.take(KEYWORD)?.trim();
    if (keyword === "else" || keyword === "end") return { body, end: keyword };
    if (keyword === "define" && scope.isTop) parseDefinition(scope, parseName(scope));
    else body.push({ action: parseAction(scope, keyword), offset });
  }
}

function parseAction(scope: Scope, keyword: string | undefined): Action {
  const { scanner } = scope;
  switch (keyword) {
    case undefined: {
      const pipeline = parsePipeline(scope);
      scanner.close();
      return { kind: "print", pipeline };
    }
    case "if":
    case "with":
    case "range":
      return scope.budget.nested(() => parseBranch(scope, keyword));
    case "break":
    case "continue":
      if (!scope.isInRange) throw invalid(`{{${keyword}}} is outside of {{range}}`);
      scanner.close();
      return { kind: keyword };
    case "template":
    case "block": {
      const name = parseName(scope);
      const isBlock = keyword === "block";
      const pipeline = isBlock || !scanner.seesClose() ? parsePipeline(scope) : undefined;
      if (isBlock) parseDefinition(scope, name);
      else scanner.close();
      return { kind: "template", name, pipeline };
    }
    default:
      throw invalid(`{{${keyword}}} is inside of another action`);
  }
}

function parseBranch(outer: Scope, kind: Branch["kind"]): Branch {
  const { scanner, budget, variables } = outer;
  const scope = { ...outer, isTop: false };
  const known = variables.length;
  const pipeline = parsePipeline(scope, kind === "range" ? 2 : 1);
  scanner.close();
  const { body, end } = parseBody({ ...scope, isInRange: scope.isInRange || kind === "range" });
  if (end === undefined) throw invalid(`{{${kind}}} has no {{end}}`);
  const { offset } = scanner;
  const next = end === "else" ? scanner.take(KEYWORD)?.trim() : undefined;
  let otherwise: Body = [];
  if (next === undefined) {
    scanner.close();
    if (end === "else") otherwise = parseToEnd(scope, kind);
  } else if (next === kind && kind !== "range") {
    otherwise = [{ action: budget.nested(() => parseBranch(scope, kind)), offset }];
  } else throw invalid(`unexpected {{else ${next}}} in {{${kind}}}`);
  variables.length = known;
  return { kind, pipeline, body, otherwise };
}

function parseToEnd(scope: Scope, keyword: string): Body {
  const { body, end } = parseBody(scope);
  if (end === "else") throw invalid("unexpected {{else}}");
  if (end === undefined) throw invalid(`{{${keyword}}} has no {{end}}`);
  scope.scanner.close();
  return body;
}

function parseName({ scanner }: Scope): Bytes {
  scanner.skipSpace();
  const name = scanner.literal();
  if (typeof name !== "string") throw invalid("the name of a template must be in double quotes");
  return name;
}

/** As in Go, a body of only spaces can be replaced, and replaces no other. */
function parseDefinition(outer: Scope, name: Bytes): void {
  const { scanner, budget, defined, filled } = outer;
  scanner.close();
  const scope = { ...outer, variables: ["$"], isTop: false, isInRange: false };
  const body = budget.nested(() => parseToEnd(scope, "define"));
  const isBlank = body.every((part) => typeof part === "string" && part.trim() === "");
  if (!filled.has(name)) defined.set(name, body);
  else if (!isBlank) throw invalid(`template "${nameOf(name)}" is defined twice`);
  if (!isBlank) filled.add(name);
}
