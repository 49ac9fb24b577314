import type {
  EndpointSpec,
  NetworkReference,
  RestartPolicy,
  ServiceMode,
  ServiceSpec,
  TaskSpec,
  UpdateConfig,
} from "@waggle/swarm-state";
import { type Codec, convert } from "../json/codec.ts";
import { field, record, type RecordCodec, shown } from "../json/record.ts";
import { list, nullable, optional, text, textMap } from "../json/values.ts";
import type { StoredServiceSpecJson } from "../types/objects.ts";
import { endpointSpec } from "./endpoint-spec.ts";
import { isJob, serviceMode } from "./service-mode.ts";
import { networkAttachment, taskSpec } from "./task-spec.ts";
import { serviceUpdateConfig } from "./update-config.ts";

/** A service spec with Docker's structure. */
interface ServiceFields {
  readonly name: string;
  readonly labels: ServiceSpec["labels"];
  readonly task: TaskSpec;
  readonly mode: ServiceMode;
  readonly update: UpdateConfig | undefined;
  readonly rollback: UpdateConfig | undefined;
  /** Old clients put the networks here instead of into the task. As in Docker, those of the task come first. */
  readonly networks: readonly NetworkReference[] | undefined;
  readonly endpoint: EndpointSpec | undefined;
}

export const serviceFields: RecordCodec<ServiceFields, StoredServiceSpecJson> = record(
  "ServiceSpec",
  {
    fields: {
      name: field("Name", text),
      labels: shown("Labels", textMap),
      task: shown("TaskTemplate", taskSpec),
      mode: shown("Mode", serviceMode),
      update: field("UpdateConfig", serviceUpdateConfig),
      rollback: field("RollbackConfig", serviceUpdateConfig),
      networks: field("Networks", optional(list(networkAttachment))),
      endpoint: field("EndpointSpec", nullable(endpointSpec)),
    },
  },
);

const specOfFields = convert<ServiceFields, ServiceSpec, StoredServiceSpecJson>(serviceFields, {
  read: ({ networks, task, ...rest }) => {
    const all = task.networks ?? networks ?? [];
    const restart = isJob(rest.mode) ? restartOfJob(task.restart) : task.restart;
    return {
      ...rest,
      task: { ...task, restart, ...(all.length === 0 ? {} : { networks: all }) },
    };
  },
  write: (spec) => ({ ...spec, networks: undefined }),
});

/** The networks of a parsed spec may be names; `network-targets.ts` replaces them by ids. */
export const serviceSpec: Codec<ServiceSpec, StoredServiceSpecJson> = {
  read: specOfFields.read,
  write: (spec, style) => {
    const written = specOfFields.write(spec, style);
    // Jobs have no update settings, not even by default.
    return isJob(spec.mode)
      ? { ...written, UpdateConfig: undefined, RollbackConfig: undefined }
      : written;
  },
};

/** Docker's clients send `any` if the user sets only another field. For jobs, Docker means `on-failure` by that. */
function restartOfJob(restart: RestartPolicy): RestartPolicy {
  return restart.condition === "any" ? { ...restart, condition: "on-failure" } : restart;
}
