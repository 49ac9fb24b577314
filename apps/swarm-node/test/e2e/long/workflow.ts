// Selects the commands that GitHub Actions would run for an event.
import { runInNewContext } from "node:vm";
import { parse } from "yaml";

type Variables = Readonly<Record<string, string>>;

interface Step {
  readonly if?: string;
  readonly env?: Variables;
  readonly uses?: string;
  readonly run?: string;
}

interface Workflow {
  readonly on: Readonly<Record<string, { readonly types?: readonly string[] }>>;
  readonly env?: Variables;
  readonly jobs: Readonly<
    Record<string, Step & { readonly environment: string; readonly steps: readonly Step[] }>
  >;
}

/** What GitHub knows of a run. */
export interface RunContext {
  readonly github: {
    readonly repository: string;
    readonly event_name: string;
    readonly event: { readonly action?: string };
  };
  readonly vars: Variables;
  /** The secrets of each environment. */
  readonly environments: Readonly<Record<string, Variables>>;
}

/** Lists the steps whose conditions hold, each with all of its environment variables. */
export function selectSteps(text: string, { github, vars, environments }: RunContext): Step[] {
  const workflow = parse(text) as Workflow;
  const trigger = workflow.on[github.event_name];
  const hasAction = trigger?.types?.includes(github.event.action ?? "") ?? true;
  if (trigger === undefined || !hasAction) return [];
  return Object.values(workflow.jobs).flatMap((job) => {
    const contexts = { github, vars, secrets: environments[job.environment] };
    // These expressions are also JavaScript, except that a missing property is no error.
    const evaluate = (expression: string): unknown =>
      runInNewContext(expression.replaceAll(".", "?."), contexts);
    const holds = (step: Step): boolean => Boolean(evaluate(step.if ?? "true"));
    const expand = (value: string): string =>
      value.replaceAll(/\$\{\{(.*?)\}\}/g, (_, inner: string) => String(evaluate(inner)));
    return (holds(job) ? job.steps.filter(holds) : []).map((step) => {
      const env = Object.entries({ ...workflow.env, ...job.env, ...step.env });
      return {
        ...step,
        env: Object.fromEntries(env.map(([name, value]) => [name, expand(value)])),
      };
    });
  });
}
