import type { TemplateBudget } from "./budget.ts";
import type { Bytes } from "./bytes.ts";
import { invalid, TemplateError, withLine } from "./errors.ts";
import { print } from "./format.ts";
import type { Functions } from "./functions.ts";
import { type Action, type Body, type Branch, parseTemplate, type Template } from "./parse.ts";
import { type Command, nameOf, type Operand, type Pipeline } from "./parse-pipeline.ts";
import { isComposite, isInteger, isTrue, printableValue, typeOf, type Value } from "./values.ts";

export interface EvaluateOptions {
  /** The value of `.` and `$`. */
  readonly data: Value;
  readonly functions: Functions;
  readonly budget: TemplateBudget;
}

/**
 * Evaluates a template as Go's `text/template` does with the option `missingkey=error`.
 * @throws TemplateError
 */
export function evaluate(source: Bytes, { data, functions, budget }: EvaluateOptions): Bytes {
  const run = new Evaluator(parseTemplate(source, functions, budget), budget);
  try {
    return run.all(data);
  } catch (error) {
    throw withLine(error, source, run.offset);
  }
}

interface Variable {
  readonly name: Bytes;
  value: Value;
}

/** Why a body has ended early. */
type Jump = "break" | "continue" | undefined;

class Evaluator {
  readonly #template: Template;
  readonly #budget: TemplateBudget;
  #variables: Variable[] = [];
  #output = "";
  /** The place of the current action in the source. */
  offset = 0;

  constructor(template: Template, budget: TemplateBudget) {
    this.#template = template;
    this.#budget = budget;
  }

  all(data: Value): Bytes {
    this.#call(this.#template.body, data);
    return this.#output;
  }

  #call(body: Body, dot: Value): void {
    const outer = this.#variables;
    this.#variables = [{ name: "$", value: dot }];
    this.#body(body, dot);
    this.#variables = outer;
  }

  #body(body: Body, dot: Value): Jump {
    return this.#scoped(() => {
      for (const part of body) {
        if (typeof part === "string") {
          this.#output += print([part], this.#budget);
          continue;
        }
        this.offset = part.offset;
        const jump = this.#action(part.action, dot);
        if (jump !== undefined) return jump;
      }
      return undefined;
    });
  }

  /** Variables that `work` declares end with it. */
  #scoped(work: () => Jump): Jump {
    const known = this.#variables.length;
    this.#budget.step();
    const jump = this.#budget.nested(work);
    this.#variables.length = known;
    return jump;
  }

  #action(action: Action, dot: Value): Jump {
    switch (action.kind) {
      case "print": {
        const value = printableValue(this.#pipeline(action.pipeline, dot));
        if (action.pipeline.variables.length === 0) this.#output += print([value], this.#budget);
        return undefined;
      }
      case "template": {
        const { name, pipeline } = action;
        const body = this.#template.defined.get(name);
        if (body === undefined) throw invalid(`template "${nameOf(name)}" is not defined`);
        this.#budget.copy(name.length);
        this.#call(body, pipeline === undefined ? null : this.#pipeline(pipeline, dot));
        return undefined;
      }
      case "break":
      case "continue":
        return action.kind;
      case "if":
      case "with":
      case "range":
        return this.#scoped(() => this.#branch(action, dot));
    }
  }

  #branch(branch: Branch, dot: Value): Jump {
    const { kind, pipeline, body, otherwise } = branch;
    const value = this.#pipeline(pipeline, dot);
    if (kind === "range") return this.#range(branch, value, dot);
    return isTrue(value)
      ? this.#body(body, kind === "with" ? value : dot)
      : this.#body(otherwise, dot);
  }

  #range({ pipeline: { variables }, body, otherwise }: Branch, over: Value, dot: Value): Jump {
    const [itemName, keyName] = variables.toReversed();
    if (isInteger(over) && keyName !== undefined) {
      throw invalid("range over a number has one variable");
    }
    let isEmpty = true;
    for (const [key, item] of itemsOf(over)) {
      isEmpty = false;
      if (keyName !== undefined) this.#variable(keyName).value = key;
      if (itemName !== undefined) this.#variable(itemName).value = item;
      if (this.#body(body, item) === "break") break;
    }
    // As in Go, a `break` after `else` ends only this range, but a `continue` continues the one
    // around it.
    return isEmpty && this.#body(otherwise, dot) === "continue" ? "continue" : undefined;
  }

  #pipeline({ commands, variables, isAssignment }: Pipeline, dot: Value): Value {
    let piped: Value | undefined;
    for (const command of commands) piped = this.#command(command, dot, piped);
    const value = piped ?? null;
    for (const name of variables) {
      if (isAssignment) this.#variable(name).value = value;
      else this.#variables.push({ name, value });
    }
    return value;
  }

  #command({ head: { term, fields }, args }: Command, dot: Value, piped?: Value): Value {
    this.#budget.step(1 + fields.length);
    return fields.reduce(fieldOf, this.#term(term, dot, { args, piped }));
  }

  #term(
    term: Operand["term"],
    dot: Value,
    { args, piped }: { readonly args: readonly Operand[]; readonly piped: Value | undefined },
  ): Value {
    if (term.kind === "dot") return dot;
    if (term.kind === "literal") return term.value;
    if (term.kind === "variable") return this.#variable(term.name).value;
    if (term.kind === "pipeline") {
      return this.#budget.nested(() => this.#pipeline(term.pipeline, dot));
    }
    const { takes, endsAt, call } = term.definition;
    const values: Value[] = [];
    for (const head of args) {
      const value = this.#command({ head, args: [] }, dot);
      if (isTrue(value) === endsAt) return value;
      values.push(value);
    }
    if (piped !== undefined) values.push(piped);
    // The parser has checked this, except for a function that is itself an argument.
    if (values.length < takes[0]) throw invalid(`wrong number of arguments for ${term.name}`);
    for (const value of values) if (typeof value === "string") this.#budget.copy(value.length);
    return call(values, this.#budget);
  }

  #variable(name: Bytes): Variable {
    this.#budget.copy(name.length * this.#variables.length);
    const variable = this.#variables.findLast((each) => each.name === name);
    if (variable === undefined) throw invalid(`variable ${nameOf(name)} is not defined`);
    return variable;
  }
}

function* itemsOf(value: Value): Generator<readonly [Value, Value]> {
  if (isInteger(value)) {
    for (let at = 0; at < value; at++) yield [null, typeof value === "number" ? at : BigInt(at)];
  } else if (isComposite(value) && value.kind === "map") yield* value.entries;
  else if (value !== null) throw invalid(`cannot range over a ${typeOf(value)}`);
}

function fieldOf(value: Value, name: Bytes): Value {
  if (!isComposite(value)) throw invalid(`${typeOf(value)} has no field .${nameOf(name)}`);
  const found = value.entries.get(name);
  if (found !== undefined) return found;
  if (value.kind === "map") {
    throw new TemplateError(
      "bad-value",
      `the service has no label "${nameOf(name)}": add it, or use index, which gives "" for a missing label`,
    );
  }
  const known = [...value.entries.keys()].map((key) => `.${key}`);
  throw invalid(`there is no field .${nameOf(name)}, only ${known.join(", ")}`);
}
