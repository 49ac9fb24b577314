import { deploymentSourceSchema } from "@waggle/swarm-state/internal";
import {
  deploymentSchema,
  fileContentSchema,
  flag,
  integer,
  list,
  networkSpecSchema,
  number,
  oneOf,
  optional,
  record,
  type Schema,
  text,
} from "@waggle/swarm-state/schema";
import { yieldToEventLoop } from "../../clock.ts";
import { DURATION_MS_MAX } from "../../control/limits.ts";
import type { ReadMethods, WriteMethods } from "../../control/method.ts";
import { withFailingWork } from "../../explain/failing-work.ts";
import { createExplainContext } from "../../explain/context.ts";
import { withFork } from "../../explain/fork.ts";
import { anyText, checkParameters } from "../../requests.ts";
import { requireStackAccess } from "../../rules/ownership.ts";
import { deploymentsOf, requireStack } from "../../rules/stack-members.ts";
import type { DeployRequest, StackReads, StackSpec, StackView, StackWrites } from "./api.ts";
import { deployStack } from "./deploy.ts";
import {
  DEPLOY_REQUEST_TIMEOUT_MS,
  REMOVAL_WAIT_MS,
  STACK_OBJECTS_MAX,
  STACK_SERVICES_MAX,
  STACK_TEXT_MAX,
} from "./limits.ts";
import { removeStack } from "./remove.ts";
import { stackView } from "./status.ts";

type Wanted = StackSpec["services"][number];

/**
 * Skips validation here, which would block too long for all services together. `propose` validates
 * them one at a time.
 */
const checkedLater: Schema<Wanted> = { check: () => undefined, read: (value) => value as Wanted };

const shortText = text(STACK_TEXT_MAX);

export const stackSpecSchema: Schema<StackSpec> = record<StackSpec>({
  services: list(checkedLater, STACK_SERVICES_MAX),
  networks: list(networkSpecSchema, STACK_OBJECTS_MAX),
  secrets: list(fileContentSchema, STACK_OBJECTS_MAX),
  configs: list(fileContentSchema, STACK_OBJECTS_MAX),
});

const deployRequest = record<DeployRequest>({
  name: shortText,
  spec: optional(stackSpecSchema),
  rollbackTo: optional(integer(1)),
  version: optional(integer(0)),
  author: optional(shortText),
  source: optional(deploymentSourceSchema),
  onFailure: optional(oneOf(["rollback", "stop"])),
  timeoutMs: optional(number(1, DURATION_MS_MAX)),
  force: optional(flag),
  accept: optional(list(shortText, STACK_OBJECTS_MAX)),
  newPaths: optional(list(anyText, STACK_OBJECTS_MAX)),
  withoutPoint: optional(flag),
  withData: optional(flag),
  points: optional(list(shortText, STACK_OBJECTS_MAX)),
});

/** Plans and explanations are loaded on demand, as for other objects. */
export const stackReads: ReadMethods<StackReads> = {
  listStacks: async (view, _none, { store, clock }) => {
    const views: StackView[] = [];
    for (const { id } of [...view.list("stack")]) {
      if (views.length > 0 && clock !== undefined) await yieldToEventLoop(clock);
      const stack = store.view().get("stack", id);
      if (stack !== undefined) views.push(stackView(store.view(), stack));
    }
    return views.sort((a, b) => (a.name < b.name ? -1 : 1));
  },
  getStack: (view, name) => stackView(view, requireStack(view, name)),
  listDeployments: (view, name) => deploymentsOf(requireStack(view, name)),
  planStack: (_view, request, context) =>
    withFork(context, async (work) => {
      checkParameters(deployRequest, "request", request);
      const { planStack } = await import("./plan.ts");
      return planStack({ ...work, stored: () => context.store.view() }, request);
    }),
  explainStack: async (_view, name, context) => {
    const explanation = await withFork(context, async ({ fork, time, pause }) => {
      const { explainStack } = await import("./explain.ts");
      const view = fork.view();
      return explainStack(createExplainContext(view, time.nowMs, pause), requireStack(view, name));
    });
    return withFailingWork(explanation, context, { stack: name });
  },
};

export const stackWrites: WriteMethods<StackWrites> = {
  deployStack: {
    request: deployRequest,
    answer: deploymentSchema,
    timeoutMs: DEPLOY_REQUEST_TIMEOUT_MS,
    run: (context, request) => {
      checkParameters(deployRequest, "request", request);
      return deployStack(context, request);
    },
  },
  removeStack: {
    request: record<{ readonly name: string }>({ name: shortText }),
    timeoutMs: REMOVAL_WAIT_MS + DEPLOY_REQUEST_TIMEOUT_MS,
    run: (context, { name }) => {
      requireStackAccess(context.caller, name);
      return removeStack(context, name);
    },
  },
};
