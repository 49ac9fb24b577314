import { TEMPLATE_VARIABLES_MAX } from "../limits.ts";
import type { TemplateBudget } from "./budget.ts";
import { type Bytes, toText } from "./bytes.ts";
import { invalid, TemplateError } from "./errors.ts";
import { parseFormat } from "./format.ts";
import type { Functions, TemplateFunction } from "./functions.ts";
import type { Scanner } from "./scanner.ts";
import type { Value } from "./values.ts";

/**
 * Commands. The result of each is the last argument of the next, and that of the last goes into the
 * variables.
 */
export interface Pipeline {
  readonly variables: readonly Bytes[];
  /** `=` and not `:=`. */
  readonly isAssignment: boolean;
  readonly commands: readonly Command[];
}

export interface Command {
  readonly head: Operand;
  readonly args: readonly Operand[];
}

/** A term, and the fields that are read from its value. */
export interface Operand {
  readonly term: Term;
  readonly fields: readonly Bytes[];
}

type Term =
  | { readonly kind: "dot" }
  | { readonly kind: "literal"; readonly value: Value }
  | { readonly kind: "variable"; readonly name: Bytes }
  | { readonly kind: "function"; readonly name: Bytes; readonly definition: TemplateFunction }
  | { readonly kind: "pipeline"; readonly pipeline: Pipeline };

/** The state of a parser. */
export interface ParserState {
  readonly scanner: Scanner;
  readonly budget: TemplateBudget;
  readonly functions: Functions;
  /** The variables that are in scope. */
  readonly variables: Bytes[];
}

const VARIABLE = /\$[\w\x80-\xff]*/y;
const VARIABLES = /\$[\w\x80-\xff]*(?:\s*,\s*\$[\w\x80-\xff]*)?(?:\s*:=|\s+=)/y;
const NAME = /[a-zA-Z_\x80-\xff][\w\x80-\xff]*/y;
const FIELD = /\.[a-zA-Z_\x80-\xff][\w\x80-\xff]*/y;
const DOT = /\./y;
const OPEN = /\(/y;
const CLOSE = /\)/y;
const PIPE = /\|/y;
const SHOWN_NAME_BYTES = 128;
const CONSTANTS: ReadonlyMap<string, Value> = new Map([
  ["true", true],
  ["false", false],
  ["nil", null],
]);

/**
 * Reads up to the end of the action or parenthesis. Only `range` has two variables.
 * @throws TemplateError
 */
export function parsePipeline(state: ParserState, variablesMax = 1): Pipeline {
  const { scanner } = state;
  state.budget.step();
  scanner.skipSpace();
  const declaration = scanner.take(VARIABLES) ?? "";
  const variables = declaration.match(/\$[\w\x80-\xff]*/g) ?? [];
  if (variables.length > variablesMax) throw invalid("only range has two variables");
  const isAssignment = !declaration.endsWith(":=");
  if (!isAssignment && state.variables.push(...variables) > TEMPLATE_VARIABLES_MAX) {
    throw new TemplateError("too-large", `templates may have ${TEMPLATE_VARIABLES_MAX} variables`);
  }
  for (const name of variables) requireVariable(state, name);
  const commands: Command[] = [];
  do commands.push(parseCommand(state, commands.length > 0));
  while (scanner.take(PIPE) !== undefined && hasOperand(scanner));
  return { variables, isAssignment, commands };
}

/** Moves to the next operand of the command, if it has one more. */
function hasOperand(scanner: Scanner): boolean {
  if (scanner.seesClose()) return false;
  scanner.skipSpace();
  return !scanner.sees(CLOSE) && !scanner.sees(PIPE);
}

function parseCommand(state: ParserState, isPiped: boolean): Command {
  const { scanner } = state;
  if (!hasOperand(scanner)) throw invalid("a value is missing");
  const head = parseOperand(state);
  const args: Operand[] = [];
  for (let end = scanner.offset; hasOperand(scanner); end = scanner.offset) {
    if (scanner.offset === end) throw scanner.unexpected();
    args.push(parseOperand(state));
  }
  const count = args.length + Number(isPiped);
  const { term, fields } = head;
  if (term.kind === "function" && fields.length === 0) {
    const [min, max] = term.definition.takes;
    if (count < min || count > max) throw invalid(`wrong number of arguments for ${term.name}`);
    const first = args[0]?.term;
    if (term.name === "printf" && first?.kind === "literal" && typeof first.value === "string") {
      parseFormat(first.value, state.budget);
    }
  } else if (count > 0) throw invalid("only a function takes arguments");
  else if (term.kind === "literal" && term.value === null) throw invalid("nil is not a command");
  return { head, args };
}

function parseOperand(state: ParserState): Operand {
  const { scanner, budget } = state;
  budget.step();
  const term = parseTerm(state);
  const fields: Bytes[] = [];
  if (term.kind === "literal") return { term, fields };
  if (term.kind === "dot" && !scanner.sees(FIELD)) {
    scanner.take(DOT);
    return { term, fields };
  }
  for (let field = scanner.take(FIELD); field !== undefined; field = scanner.take(FIELD)) {
    budget.step();
    fields.push(field.slice(1));
  }
  return { term, fields };
}

/** Parses a term. A leading dot is not consumed, because it may start a field. */
function parseTerm(state: ParserState): Term {
  const { scanner, budget, functions } = state;
  const value = scanner.literal();
  if (value !== undefined) return { kind: "literal", value };
  if (scanner.sees(DOT)) return { kind: "dot" };
  if (scanner.take(OPEN) !== undefined) {
    const pipeline = budget.nested(() => parsePipeline(state));
    if (scanner.take(CLOSE) === undefined) throw invalid("a parenthesis is not closed");
    return { kind: "pipeline", pipeline };
  }
  const variable = scanner.take(VARIABLE);
  if (variable !== undefined) return { kind: "variable", name: requireVariable(state, variable) };
  const name = scanner.take(NAME);
  if (name === undefined) throw scanner.unexpected();
  const constant = CONSTANTS.get(name);
  if (constant !== undefined) return { kind: "literal", value: constant };
  const definition = functions.get(name);
  if (definition === undefined) throw invalid(`function "${nameOf(name)}" is not defined`);
  return { kind: "function", name, definition };
}

function requireVariable({ variables, budget }: ParserState, name: Bytes): Bytes {
  budget.copy(name.length * variables.length);
  if (variables.includes(name)) return name;
  throw invalid(`variable ${nameOf(name)} is not defined`);
}

/** Decodes and truncates a name for an error message. */
export function nameOf(name: Bytes): string {
  return toText(name.slice(0, SHOWN_NAME_BYTES));
}
