import { defaultServiceSpec, defaultTaskSpec } from "../defaults.ts";
import { TemplateBudget } from "./budget.ts";
import { type Bytes, toBytes, toText } from "./bytes.ts";
import { contextOf, type TemplateNode, type TemplateTask } from "./context.ts";
import { TemplateError } from "./errors.ts";
import { evaluate } from "./evaluate.ts";
import { FUNCTIONS, lookup } from "./functions.ts";
import { expanderWithin, SAMPLE_NODE, sampleTaskOf } from "./spec-templates.ts";

/** The data available to a secret or config template. */
export interface FileTemplateOptions {
  readonly task: TemplateTask;
  readonly node: TemplateNode;
  /**
   * The content of the task's secret or config with this target, with one character for each byte.
   */
  readonly contentOf: (kind: "secret" | "config", target: string) => string | undefined;
}

/**
 * Evaluates a secret or config, which also has the functions `env`, `secret` and `config`. Source
 * and result have one character for each byte (`latin1`).
 * @throws TemplateError
 */
export function expandFileTemplate(source: string, options: FileTemplateOptions): string {
  const { task, node, contentOf } = options;
  const budget = new TemplateBudget();
  budget.step(task.spec.container.env.length);
  const variableOf = variablesOf(task, expanderWithin(budget, task, node));
  return evaluateFile(source, { task, node, budget }, (kind, name) => {
    if (kind === "env") return variableOf(name);
    const content = contentOf(kind, name);
    budget.copy(content?.length ?? 0);
    if (content !== undefined) return content;
    throw new TemplateError("bad-value", `the task has no ${kind} with the target "${name}"`);
  });
}

/** Expands each variable at most once. As in Docker, the first entry with a name counts. */
function variablesOf(
  task: TemplateTask,
  expand: (text: string) => string,
): (name: string) => Bytes {
  const values = new Map<string, () => Bytes>();
  for (const entry of task.spec.container.env.toReversed()) {
    const at = entry.indexOf("=");
    let bytes: Bytes | undefined;
    if (at >= 0) {
      values.set(entry.slice(0, at), () => (bytes ??= toBytes(expand(entry.slice(at + 1)))));
    }
  }
  return (name) => values.get(name)?.() ?? "";
}

/**
 * Checks the template of a new secret or config, as far as that is possible without a task. It has
 * one character for each byte.
 * @throws TemplateError `invalid`, `too-large`.
 */
export function checkFileTemplate(source: string): void {
  const task = sampleTaskOf(
    defaultServiceSpec({ name: "s", task: defaultTaskSpec({ image: "" }) }),
  );
  try {
    evaluateFile(source, { task, node: SAMPLE_NODE, budget: new TemplateBudget() }, () => "1");
  } catch (error) {
    if (!(error instanceof TemplateError) || error.code !== "bad-value") throw error;
  }
}

function evaluateFile(
  source: Bytes,
  {
    task,
    node,
    budget,
  }: Omit<FileTemplateOptions, "contentOf"> & { readonly budget: TemplateBudget },
  find: (kind: "env" | "secret" | "config", name: string) => Bytes,
): Bytes {
  const functions = new Map(FUNCTIONS);
  for (const kind of ["env", "secret", "config"] as const) {
    const call = (name: Bytes): Bytes => {
      budget.scan(name.length);
      return find(kind, toText(name));
    };
    functions.set(kind, lookup(call));
  }
  return evaluate(source, { data: contextOf(task, node), functions, budget });
}
