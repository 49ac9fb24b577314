import { HOSTNAME_STEPS_MAX, LONG_TEXT_MAX } from "../limits.ts";
import type { ContainerSpec } from "../objects/container-spec.ts";
import type { ServiceSpec } from "../objects/service.ts";
import { TemplateBudget } from "./budget.ts";
import { isAscii, toBytes, toText } from "./bytes.ts";
import { contextOf, type TemplateNode, type TemplateTask } from "./context.ts";
import { TemplateError } from "./errors.ts";
import { evaluate } from "./evaluate.ts";
import { FUNCTIONS } from "./functions.ts";
import { expandPlaceholders, hasOnlyPlaceholders } from "./placeholders.ts";

/** Feature flag in `engine.features`: the node evaluates `ContainerSpec.templates`. */
export const TEMPLATES_FEATURE = "go-templates";

const EXCERPT_LENGTH = 60;
const SOME_ID = "0".repeat(25);

/** A sample node for validating templates. */
export const SAMPLE_NODE: TemplateNode = {
  hostname: "n".repeat(63),
  os: "linux",
  architecture: "x86_64",
};

/**
 * Returns a function that expands a variable's value, the host name, or a text of a mount for one
 * task. All its calls share one limit of steps. It throws TemplateError.
 */
export function createExpander(task: TemplateTask, node: TemplateNode): (text: string) => string {
  return expanderWithin(new TemplateBudget(), task, node);
}

export function expanderWithin(
  budget: TemplateBudget,
  task: TemplateTask,
  node: TemplateNode,
): (text: string) => string {
  const templates = new Set(task.spec.container.templates);
  return (text) => {
    if (!templates.has(text)) return expandPlaceholders(text, task, node);
    try {
      const data = contextOf(task, node);
      const result = evaluate(toBytes(text), { data, functions: FUNCTIONS, budget });
      if (result.length > LONG_TEXT_MAX) {
        throw new TemplateError("too-large", `the result has more than ${LONG_TEXT_MAX} bytes`);
      }
      if (!isAscii(result)) budget.scan(result.length);
      return toText(result);
    } catch (error) {
      if (!(error instanceof TemplateError)) throw error;
      const excerpt = text.slice(text.indexOf("{{"));
      const shown =
        excerpt.length > EXCERPT_LENGTH ? `${excerpt.slice(0, EXCERPT_LENGTH)}…` : excerpt;
      throw new TemplateError(error.code, `template ${shown}: ${error.message}`);
    }
  };
}

/** The host name of a task on its node. Empty if its spec has none, or if the template fails. */
export function taskHostname(task: TemplateTask, node: TemplateNode): string {
  try {
    return expandHostname(task, node);
  } catch (error) {
    if (error instanceof TemplateError) return "";
    throw error;
  }
}

function expandHostname(task: TemplateTask, node: TemplateNode): string {
  return expanderWithin(
    new TemplateBudget(HOSTNAME_STEPS_MAX),
    task,
    node,
  )(task.spec.container.hostname);
}

/**
 * Returns the spec to store: its `templates` lists the texts that need more than placeholders. A
 * string that also occurs in `before` keeps its meaning. All others are evaluated for a sample
 * task. One that is not a valid template, such as `{{name}}`, stays literal.
 * @throws TemplateError `bad-value`, `too-large`.
 */
export function withTemplates(spec: ServiceSpec, before?: ServiceSpec): ServiceSpec {
  const { templates: _given, ...container } = spec.task.container;
  const plain = new Set(before === undefined ? [] : textsOf(before.task.container));
  for (const text of before?.task.container.templates ?? []) plain.delete(text);
  const texts = textsOf(container).filter((text) => text.includes("{{") && !plain.has(text));
  const bare = { ...spec, task: { ...spec.task, container } };
  const wrong = tryAsTemplates(bare, texts, ({ code }) => code === "invalid");
  const templates = [...new Set(texts)].filter(
    (text) => !wrong.has(text) && !hasOnlyPlaceholders(text),
  );
  return withTemplateList(bare, templates.sort());
}

/**
 * Explains, for each string in a stored spec whose double braces are treated literally, why it is
 * not a valid template.
 */
export function bracesAsText(spec: ServiceSpec): readonly string[] {
  const { container } = spec.task;
  const templates = new Set(container.templates);
  const texts = textsOf(container).filter(
    (text) => !templates.has(text) && !hasOnlyPlaceholders(text),
  );
  if (texts.length === 0) return [];
  return [...tryAsTemplates(spec, texts, () => true).values()];
}

/**
 * Expands the texts for a sample task. Returns the messages of tolerated errors by text, and throws
 * the others.
 */
function tryAsTemplates(
  spec: ServiceSpec,
  texts: readonly string[],
  tolerates: (error: TemplateError) => boolean,
): Map<string, string> {
  const task = sampleTaskOf(withTemplateList(spec, texts));
  const messages = new Map<string, string>();
  const attempt = (text: string, run: () => string): void => {
    try {
      if (!messages.has(text)) run();
    } catch (error) {
      if (!(error instanceof TemplateError) || !tolerates(error)) throw error;
      messages.set(text, error.message);
    }
  };
  attempt(spec.task.container.hostname, () => expandHostname(task, SAMPLE_NODE));
  const expand = createExpander(task, SAMPLE_NODE);
  for (const text of texts) attempt(text, () => expand(text));
  return messages;
}

function withTemplateList(spec: ServiceSpec, templates: readonly string[]): ServiceSpec {
  if (templates.length === 0) return spec;
  return { ...spec, task: { ...spec.task, container: { ...spec.task.container, templates } } };
}

/** Creates a sample task for validating templates. */
export function sampleTaskOf({ name, labels, task, mode }: ServiceSpec): TemplateTask {
  const slot = mode.type === "global" || mode.type === "global-job" ? 0 : 1;
  const service = { name, labels };
  return { id: SOME_ID, serviceId: SOME_ID, nodeId: SOME_ID, service, slot, spec: task };
}

/** The texts that Docker evaluates. */
function textsOf({ env, hostname, mounts = [] }: ContainerSpec): readonly string[] {
  return [
    ...env.flatMap((entry) => (entry.includes("=") ? [entry.slice(entry.indexOf("=") + 1)] : [])),
    hostname,
    ...mounts.flatMap(({ source, target, volume }) => [
      source,
      target,
      ...Object.values(volume?.labels ?? {}),
      ...Object.values(volume?.driver?.options ?? {}),
    ]),
  ];
}
