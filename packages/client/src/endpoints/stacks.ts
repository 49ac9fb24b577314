import type { RebalanceJson } from "../types/diagnosis.ts";
import type { JobJson, JobRunJson } from "../types/job.ts";
import type { OneOffConfigJson, OneOffCreatedJson } from "../types/one-off.ts";
import type { DeployRequestJson, RevisionJson, StackJson, StackPlanJson } from "../types/stack.ts";
import type { VariableJson, VariableUpdateJson } from "../types/variable.ts";
import type { Json } from "./endpoint.ts";

/** Stacks, their variables, scheduled jobs and one-off commands. */
export const stackEndpoints = {
  listStacks: {
    method: "GET",
    path: "/stacks",
    summary: "Lists the stacks that have revisions.",
    response: "json" as Json<StackJson[]>,
  },
  inspectStack: {
    method: "GET",
    path: "/stacks/:id",
    summary: "Returns a stack and the progress of its deployment.",
    response: "json" as Json<StackJson>,
  },
  listRevisions: {
    method: "GET",
    path: "/stacks/:id/history",
    summary: "Lists a stack's revisions, oldest first.",
    response: "json" as Json<RevisionJson[]>,
  },
  planStack: {
    method: "POST",
    path: "/stacks/:id/plan",
    summary: "Previews a deployment or rollback without applying it.",
    body: "json" as Json<DeployRequestJson>,
    response: "json" as Json<StackPlanJson>,
  },
  deployStack: {
    method: "POST",
    path: "/stacks/:id/deploy",
    summary: "Starts a deployment or rollback.",
    body: "json" as Json<DeployRequestJson>,
    response: "json" as Json<RevisionJson>,
  },
  removeStack: {
    method: "DELETE",
    path: "/stacks/:id",
    summary: "Removes a stack's services, networks, secrets and configs, but not its volumes.",
  },
  listStacksWithVariables: {
    method: "GET",
    path: "/variables",
    summary: "Lists the stacks that have stored variables.",
    response: "json" as Json<{ Stack: string }[]>,
  },
  listVariables: {
    method: "GET",
    path: "/stacks/:id/variables",
    summary: "Lists a stack's variables without their values.",
    response: "json" as Json<VariableJson[]>,
  },
  getVariableValues: {
    method: "GET",
    path: "/stacks/:id/variables/values",
    summary: "Returns the values of a stack's variables by name.",
    response: "json" as Json<Record<string, string>>,
  },
  updateVariables: {
    method: "POST",
    path: "/stacks/:id/variables",
    summary: "Sets and removes a stack's variables atomically.",
    strict: true,
    body: "json" as Json<VariableUpdateJson>,
  },
  rebalanceServices: {
    method: "POST",
    path: "/services/rebalance",
    summary: "Moves tasks so that services are spread evenly.",
    strict: true,
    body: "json" as Json<{
      Services?: readonly string[] | undefined;
      DryRun?: boolean | undefined;
    }>,
    response: "json" as Json<RebalanceJson>,
  },
  listJobs: {
    method: "GET",
    path: "/jobs",
    summary: "Lists the scheduled jobs.",
    response: "json" as Json<JobJson[]>,
  },
  listJobRuns: {
    method: "GET",
    path: "/jobs/:id/runs",
    summary: "Lists a job's runs, including skipped ones, newest first.",
    response: "json" as Json<JobRunJson[]>,
  },
  runJob: {
    method: "POST",
    path: "/jobs/:id/run",
    summary: "Starts a job outside its schedule.",
    query: { replace: "Stop a run that is in progress instead of failing." },
    strict: true,
    response: "json" as Json<JobRunJson>,
  },
  createOneOff: {
    method: "POST",
    path: "/one-offs",
    summary: "Creates a one-off command with the settings of a service.",
    body: "json" as Json<OneOffConfigJson>,
    response: "json" as Json<OneOffCreatedJson>,
  },
  renewOneOff: {
    method: "POST",
    path: "/one-offs/:id/renew",
    summary: "Keeps a one-off command alive. Without renewals, the managers remove it.",
  },
  removeOneOff: {
    method: "DELETE",
    path: "/one-offs/:id",
    summary: "Stops and removes a one-off command.",
  },
  attachToTask: {
    method: "POST",
    path: "/tasks/:id/attach",
    summary: "Upgrades the connection to the input and output streams of a one-off command.",
    query: {
      input: "When reconnecting, the number of bytes already sent.",
      output: "When reconnecting, the number of bytes already received.",
    },
    response: "stream",
  },
  forwardPort: {
    method: "POST",
    path: "/tasks/:id/port-forward",
    summary: "Upgrades the connection to one that carries TCP connections to a port of a task.",
    query: { port: "The TCP port on which the task listens." },
    response: "stream",
  },
} as const;
