import type { TaskSpecJson } from "@waggle/client";
import type { NetworkReference, TaskSpec } from "@waggle/swarm-state";
import { DEFAULT_RESTART_POLICY } from "@waggle/swarm-state/internal";
import { EngineApiError } from "../errors.ts";
import { type Codec, convert, isAbsent } from "../json/codec.ts";
import { field, record, alwaysWritten } from "../json/record.ts";
import {
  count,
  duration,
  invalid,
  list,
  zeroAsAbsent,
  withDefault,
  withHiddenDefault,
  text,
  textMap,
  texts,
  enumeration,
  wrapped,
} from "../json/values.ts";
import { containerSpec, type PlainContainerSpec } from "./container-spec.ts";
import { driver } from "./mount.ts";
import { resources } from "./resources.ts";

export const networkAttachments: Codec<readonly NetworkReference[] | undefined> = zeroAsAbsent(
  list(
    record<NetworkReference>("NetworkAttachmentConfig", {
      fields: {
        networkId: field("Target", text),
        aliases: field("Aliases", texts),
        driverOptions: field("DriverOpts", zeroAsAbsent(textMap)),
      },
    }),
  ),
);

const spreadOver = wrapped("SpreadOver", field("SpreadDescriptor", text));

const platform = record("Platform", {
  fields: { architecture: field("Architecture", text), os: field("OS", text) },
});

const placement = record<TaskSpec["placement"]>("Placement", {
  fields: {
    constraints: field("Constraints", texts),
    spread: field(
      "Preferences",
      list(wrapped("PlacementPreference", alwaysWritten("Spread", spreadOver))),
    ),
    maxReplicasPerNode: field("MaxReplicas", count),
    platforms: field("Platforms", list(platform)),
  },
});

const condition = enumeration(invalid("RestartCondition"), ["none", "on-failure", "any"], "any");

const restartFields = record<TaskSpec["restart"], object>("RestartPolicy", {
  fields: {
    condition: field("Condition", condition),
    delayMs: alwaysWritten("Delay", withDefault(duration, DEFAULT_RESTART_POLICY.delayMs)),
    maxAttempts: alwaysWritten("MaxAttempts", count),
    windowMs: field("Window", duration),
  },
});

/**
 * Docker shows a window of 0 only if the client sent it. Here it is shown where it counts: with a
 * limit of attempts.
 */
const restartPolicy: Codec<TaskSpec["restart"]> = {
  read: (json, path, ignored) => restartFields.read(json, path, ignored),
  write: (policy, style) => ({
    ...(policy.maxAttempts > 0 && { Window: 0 }),
    ...restartFields.write(policy, style),
  }),
};

const requiredContainerSpec: Codec<PlainContainerSpec> = {
  read: (json, path, ignored) => {
    if (isAbsent(json)) throw new EngineApiError(400, "mismatched Runtime and *Spec fields");
    return containerSpec.read(json, path, ignored);
  },
  write: containerSpec.write,
};

/** A task spec with Docker's structure. */
const taskTemplate = record("TaskSpec", {
  fields: {
    container: alwaysWritten("ContainerSpec", requiredContainerSpec),
    resources: alwaysWritten("Resources", resources),
    restart: field("RestartPolicy", withHiddenDefault(restartPolicy, DEFAULT_RESTART_POLICY)),
    placement: alwaysWritten("Placement", placement),
    networks: field("Networks", networkAttachments),
    logDriver: field("LogDriver", zeroAsAbsent(driver)),
    forceUpdate: alwaysWritten("ForceUpdate", count),
  },
  settled: { Runtime: { values: ["", "container"], shows: "container" } },
  refused: {
    PluginSpec: "services run containers, not plugins",
    NetworkAttachmentSpec: "only the tasks of services are attached to networks here",
  },
});

/** The networks of a parsed spec may be names; `resolveNetworks` replaces them by ids. */
export const taskSpec = convert(taskTemplate, {
  read: ({ resources: { limits, reservations }, ...rest }): TaskSpec => ({
    ...rest,
    limits,
    reservations,
  }),
  write: ({ limits, reservations, ...rest }) => ({
    ...rest,
    resources: { limits, reservations },
    networks: networksOf(rest),
  }),
}) as Codec<TaskSpec, TaskSpecJson>;

/** Docker lists predefined networks such as `host` together with the others. */
function networksOf({
  container: { engineNetwork },
  networks = [],
}: Pick<TaskSpec, "container" | "networks">): readonly NetworkReference[] {
  return engineNetwork === undefined
    ? networks
    : [{ networkId: engineNetwork, aliases: [] }, ...networks];
}
