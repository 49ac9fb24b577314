import type { Service, ServiceSpec, TerminalSize, Transaction, View } from "@waggle/swarm-state";
import { isOneOff, ONE_OFF_LABEL, STACK_LABEL } from "@waggle/swarm-state/internal";
import {
  flag,
  integer,
  list,
  optional,
  record,
  serviceSchema,
  text,
} from "@waggle/swarm-state/schema";
import type { ControlContext, WriteMethods } from "../../control/method.ts";
import { writeNewNetwork } from "../../control/methods/network.ts";
import { validSpec, writeNewService } from "../../control/methods/service.ts";
import { ControlError, invalid, precondition } from "../../errors.ts";
import { withFork } from "../../explain/fork.ts";
import { checkParameters, requestId } from "../../requests.ts";
import { requireObject } from "../../require.ts";
import { isRestricted, requireOwner } from "../../rules/ownership.ts";
import { requireNoDataRollback } from "../stacks/data/abandoned-writers.ts";
import { writeFile } from "../stacks/files.ts";
import { DEPLOY_REQUEST_TIMEOUT_MS, STACK_TEXT_MAX } from "../stacks/limits.ts";
import { stackSpecSchema } from "../stacks/methods.ts";
import { buildProposal } from "../stacks/proposal.ts";
import { resolveReferences } from "../stacks/write-service.ts";
import { requireConfined } from "../users/access/guard.ts";
import type { OneOffCommand, OneOffRequest, OneOffWrites } from "./api.ts";
import { ONE_OFFS_MAX } from "./limits.ts";
import { deleteOneOff } from "./remove.ts";
import { rolledBackJob } from "./rolled-back-job.ts";
import { oneOffSpec } from "./spec.ts";

/** The schema of services limits these texts and lists. */
const anyText = text(Infinity);
const anyTexts = list(anyText, Infinity);

const createRequest = record<OneOffRequest>({
  command: record<OneOffCommand>({
    entrypoint: optional(anyTexts),
    args: anyTexts,
    env: anyTexts,
    user: anyText,
    dir: anyText,
    stdin: flag,
    tty: flag,
    size: optional(record<TerminalSize>({ rows: integer(0), columns: integer(0) })),
  }),
  service: text(STACK_TEXT_MAX),
  stack: optional(record({ name: text(STACK_TEXT_MAX), spec: stackSpecSchema })),
});

const byId = record<{ readonly id: string }>({ id: requestId });

export const oneOffWrites: WriteMethods<OneOffWrites> = {
  createOneOff: {
    request: createRequest,
    answer: serviceSchema,
    timeoutMs: DEPLOY_REQUEST_TIMEOUT_MS,
    run: async (context, request) => {
      checkParameters(createRequest, "request", request);
      const { store, newId } = context;
      await store.update(requireOneOffAllowed);
      const originIn = await prepareOrigin(context, request);
      const id = newId();
      await store.update((tx) => {
        requireOneOffAllowed(tx);
        const spec = validSpec(oneOffSpec(tx, originIn(tx), request.command, id));
        requireNoDataRollback(tx, spec.labels[STACK_LABEL] ?? "");
        writeNewService(tx, { id, spec, newId });
      });
      return requireObject(store.view(), "service", id);
    },
  },
  renewOneOff: {
    request: byId,
    // Rewriting the unchanged service sets `updatedAtMs`, which renews the lease.
    run: ({ store }, { id }) => store.update((tx) => tx.update(requireOneOff(tx, id))),
  },
  removeOneOff: {
    request: byId,
    run: ({ store }, { id }) => store.update((tx) => deleteOneOff(tx, requireOneOff(tx, id))),
  },
};

function requireOneOffAllowed(view: View): void {
  if (view.countBy("service", "label", ONE_OFF_LABEL) >= ONE_OFFS_MAX) {
    throw precondition(
      `${ONE_OFFS_MAX} one-off commands already run in this swarm. Nothing changed. Try again later.`,
    );
  }
}

function requireOneOff(view: View, id: string): Service {
  const service = view.get("service", id);
  if (service !== undefined && isOneOff(service.spec)) return service;
  throw new ControlError("not-found", `one-off command ${id} not found`);
}

/**
 * Resolves to a function that returns the spec of the service. For a service that is not deployed,
 * this call writes the secrets and configs, and the function creates the missing networks.
 */
async function prepareOrigin(
  context: ControlContext,
  { service: name, stack }: OneOffRequest,
): Promise<(tx: Transaction) => ServiceSpec> {
  if (stack === undefined) return (tx) => deployedSpec(tx, context, name);
  const { content, files } = await withFork(context, (work) => buildProposal(work, stack));
  const wanted = content.services.find(({ spec }) => spec.name === name);
  if (wanted === undefined || content.services.length > 1) {
    throw invalid(`the spec of the stack must have only the service ${name}`);
  }
  for (const file of files) await context.store.update((tx) => writeFile(tx, file));
  return (tx) => {
    for (const spec of content.networks) {
      const isNeeded = wanted.networks.some((each) => each.name === spec.name);
      if (isNeeded && !tx.byName("network", spec.name)) writeNewNetwork(tx, context.newId(), spec);
    }
    return resolveReferences(tx, wanted);
  };
}

function deployedSpec(view: View, { caller }: ControlContext, name: string): ServiceSpec {
  const service = view.byName("service", name);
  const spec = rolledBackJob(view, name) ?? service?.spec;
  if (spec === undefined) throw new ControlError("not-found", `service ${name} not found`);
  if (isOneOff(spec)) throw invalid(`${name} is a one-off command. Name its service`);
  requireOwner(caller, "run a command of service", spec);
  if (service !== undefined && isRestricted(caller)) {
    requireConfined({ view, caller }, "run a command of", { ...service, spec });
  }
  return spec;
}
