import type { DeployRequest, StackSpec } from "@waggle/swarm-manager";
import type {
  DeploymentSource,
  ServiceSpec,
  StackDependency,
  StackService,
} from "@waggle/swarm-state";
import { toStackService } from "@waggle/swarm-state/internal";
import { EngineApiError, withContext } from "../../errors.ts";
import { readJson } from "../../http/body.ts";
import type { Exchange } from "../../http/exchange.ts";
import { createTimeSlicer } from "../../http/time-slicer.ts";
import type { Codec } from "../../json/codec.ts";
import { field, record } from "../../json/record.ts";
import {
  count,
  duration,
  flag,
  invalid,
  list,
  nullable,
  zeroAsAbsent,
  withDefault,
  text,
  enumeration,
} from "../../json/values.ts";
import { LIST_TURN_MS, STACK_BODY_BYTES_MAX, STACK_JSON_VALUES_MAX } from "../../limits.ts";
import { withTargets } from "../../lookups/networks.ts";
import { fileSpecs } from "../../objects/file-spec.ts";
import { networkSpec } from "../../objects/network-spec.ts";
import { refuseForProcess } from "../../objects/process-image.ts";
import { serviceSpec } from "../../objects/service-spec.ts";
import { withChosenSignal } from "../../objects/stop-signal.ts";
import { taskSpec } from "../../objects/task-spec.ts";

/** A value whose parsing is deferred, so that it can be spread over event-loop iterations. */
const unparsed: Codec<unknown> = { read: (json) => json, write: (value) => value };

const dependency = record<StackDependency>("StackDependency", {
  fields: {
    service: field("Service", text),
    condition: field(
      "Condition",
      enumeration(invalid("Condition"), ["started", "healthy", "completed"]),
    ),
    isRequired: field("Required", withDefault(flag, true)),
    restarts: field("Restart", flag),
  },
  isStrict: true,
});

const stackService = record("StackService", {
  fields: {
    spec: field("Spec", serviceSpec),
    dependsOn: field("DependsOn", list(dependency)),
    preStart: field("PreStart", list(taskSpec)),
    registryAuth: field("RegistryAuth", zeroAsAbsent(text)),
  },
  isStrict: true,
});

/** The spec of a stack, before {@link readStackSpec} has read its services and networks. */
export interface UnparsedStackSpec extends Pick<StackSpec, "secrets" | "configs"> {
  readonly name: string;
  readonly services: readonly unknown[];
  readonly networks: readonly unknown[];
}

export const stackSpec: Codec<UnparsedStackSpec> = record<UnparsedStackSpec>("StackSpec", {
  fields: {
    name: field("Name", text),
    services: field("Services", list(unparsed)),
    networks: field("Networks", list(unparsed)),
    secrets: field("Secrets", list(fileSpecs.secret)),
    configs: field("Configs", list(fileSpecs.config)),
  },
  isStrict: true,
});

const revisionSource = record<DeploymentSource>("DeploySource", {
  fields: {
    commit: field("Commit", zeroAsAbsent(text)),
    committedAtMs: field("CommittedAtMs", nullable(count)),
    isClean: field("Clean", nullable(flag)),
    message: field("Message", zeroAsAbsent(text)),
  },
  isStrict: true,
});

const deployRequest = record("DeployRequest", {
  fields: {
    spec: field("Spec", nullable(stackSpec)),
    rollbackTo: field("Revision", nullable(count)),
    version: field("Version", nullable(count)),
    author: field("Author", zeroAsAbsent(text)),
    source: field("Source", zeroAsAbsent(revisionSource)),
    onFailure: field(
      "OnFailure",
      zeroAsAbsent(enumeration(invalid("OnFailure"), ["rollback", "stop"])),
    ),
    timeoutMs: field("Timeout", zeroAsAbsent(duration)),
    force: field("Force", zeroAsAbsent(flag)),
    accept: field("Accept", nullable(list(text))),
    newPaths: field("NewPaths", nullable(list(text))),
    withoutPoint: field("WithoutPoint", zeroAsAbsent(flag)),
    withData: field("WithData", zeroAsAbsent(flag)),
    points: field("Points", nullable(list(text))),
  },
  // Reject unknown fields: a request without `Spec` is a rollback, so a misspelling would start
  // one.
  isStrict: true,
});

/** @throws EngineApiError 400, 413, 501 */
export async function readDeployRequest({ request, params }: Exchange): Promise<DeployRequest> {
  const name = params["id"] ?? "";
  const limits = { bytes: STACK_BODY_BYTES_MAX, values: STACK_JSON_VALUES_MAX };
  const { spec, ...rest } = deployRequest.read(await readJson(request, limits), "");
  if (spec === undefined) return { ...rest, name };
  if (spec.name !== name) {
    throw new EngineApiError(400, `the spec is that of stack ${spec.name}, not of ${name}`);
  }
  return { ...rest, name, spec: await readStackSpec(spec) };
}

/** @throws EngineApiError 400, 501 */
export async function readStackSpec(spec: UnparsedStackSpec): Promise<StackSpec> {
  const timeSlicer = createTimeSlicer(LIST_TURN_MS);
  const services: StackSpec["services"][number][] = [];
  for (const [at, json] of spec.services.entries()) {
    await timeSlicer.pause();
    services.push(readService(json, `Spec.Services[${at}]`));
  }
  const networks = spec.networks.map((json, at) => networkSpec.read(json, `Spec.Networks[${at}]`));
  return { services, networks, secrets: spec.secrets, configs: spec.configs };
}

function readService(json: unknown, path: string): StackSpec["services"][number] {
  const { spec, dependsOn, preStart, registryAuth } = stackService.read(json, path);
  const byNames = (given: ServiceSpec): StackService => {
    refuseForProcess(given);
    const { task, ...rest } = withChosenSignal(withTargets(given, given.task.networks ?? []));
    // The credentials are for the registry of the service's image.
    const hasSameImage = task.container.image === spec.task.container.image;
    const container = hasSameImage ? { ...task.container, registryAuth } : task.container;
    return toStackService({ ...rest, task: { ...task, container } }, (name) => name);
  };
  try {
    const jobs = preStart.map((task) => byNames({ ...spec, task, endpoint: undefined }));
    return { ...byNames(spec), dependsOn, preStart: jobs };
  } catch (cause) {
    throw withContext(`service ${spec.name}`, cause);
  }
}
