import type {
  LogDriver,
  NetworkReference,
  Placement,
  RestartPolicy,
  TaskSpec,
} from "@waggle/swarm-state";
import { EngineApiError } from "../errors.ts";
import { type Codec, convert, isAbsent } from "../json/codec.ts";
import { field, record, type RecordCodec, shown } from "../json/record.ts";
import { count, list, optional, text, textMap, texts } from "../json/values.ts";
import type { TaskSpecJson } from "../types/service-spec.ts";
import { containerSpec, type PlainContainerSpec } from "./container-spec.ts";
import { placement } from "./placement.ts";
import { type Resources, resources } from "./resources.ts";
import { taskRestartPolicy } from "./restart-policy.ts";

export const networkAttachment: RecordCodec<NetworkReference> = record<NetworkReference>(
  "NetworkAttachmentConfig",
  {
    fields: {
      networkId: field("Target", text),
      aliases: field("Aliases", texts),
      driverOptions: field("DriverOpts", optional(textMap)),
    },
  },
);

export const logDriver: RecordCodec<LogDriver> = record<LogDriver>("Driver", {
  fields: { name: field("Name", text), options: field("Options", textMap) },
});

const requiredContainerSpec: Codec<PlainContainerSpec> = {
  read: (json, path, ignored) => {
    if (isAbsent(json)) throw new EngineApiError(400, "mismatched Runtime and *Spec fields");
    return containerSpec.read(json, path, ignored);
  },
  write: containerSpec.write,
};

/** A task spec with Docker's structure. */
interface TaskTemplate {
  readonly container: PlainContainerSpec;
  readonly resources: Resources;
  readonly restart: RestartPolicy;
  readonly placement: Placement;
  readonly networks: readonly NetworkReference[] | undefined;
  readonly logDriver: LogDriver | undefined;
  readonly forceUpdate: number;
}

export const taskTemplate: RecordCodec<TaskTemplate, TaskSpecJson> = record("TaskSpec", {
  fields: {
    container: shown("ContainerSpec", requiredContainerSpec),
    resources: shown("Resources", resources),
    restart: field("RestartPolicy", taskRestartPolicy),
    placement: shown("Placement", placement),
    networks: field("Networks", optional(list(networkAttachment))),
    logDriver: field("LogDriver", optional(logDriver)),
    forceUpdate: shown("ForceUpdate", count),
  },
  settled: { Runtime: { values: ["", "container"], shows: "container" } },
  refused: {
    PluginSpec: "services run containers, not plugins",
    NetworkAttachmentSpec: "only the tasks of services are attached to networks here",
  },
});

/** The networks of a parsed spec may be names; `network-targets.ts` replaces them by ids. */
export const taskSpec: Codec<TaskSpec, TaskSpecJson> = convert<
  TaskTemplate,
  TaskSpec,
  TaskSpecJson
>(taskTemplate, {
  read: ({ resources: { limits, reservations }, ...rest }) => ({ ...rest, limits, reservations }),
  write: ({ limits, reservations, ...rest }) => ({
    ...rest,
    resources: { limits, reservations },
    networks: networksOf(rest),
  }),
});

/** Docker lists predefined networks such as `host` together with the others. */
function networksOf({
  container: { engineNetwork },
  networks = [],
}: Pick<TaskSpec, "container" | "networks">): readonly NetworkReference[] {
  return engineNetwork === undefined
    ? networks
    : [{ networkId: engineNetwork, aliases: [] }, ...networks];
}
