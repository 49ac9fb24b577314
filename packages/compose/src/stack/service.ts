import type {
  MountJson,
  StackDependencyJson,
  StackServiceJson,
  TaskSpecJson,
} from "@waggle/client";
import type { Step } from "../model/service.ts";
import { acceptedRiskLabelsOf } from "./accepted-risks.ts";
import { clusterLabelsOf } from "./cluster.ts";
import { translateContainer, variablesOf } from "./container.ts";
import type { ServiceContext } from "./context.ts";
import { namedImage, pullLabelsOf } from "./images.ts";
import { dirIn } from "./mounts.ts";
import { attachmentsOf } from "./networks.ts";
import { endpointOf } from "./ports.ts";
import { buildFolderLabels } from "./project-paths.ts";
import { translateRoutes } from "./routes.ts";
import { scheduleLabelsOf } from "./schedule.ts";
import {
  mayBeSetupStep,
  modeOf,
  placementOf,
  resourcesOf,
  restartOf,
  rolloutOf,
} from "./scheduling.ts";
import { serviceName, sortedEntries, STACK_LABEL } from "./text.ts";
import { defaultOrderOf } from "./update-order.ts";

const CONDITIONS = {
  service_started: "started",
  service_healthy: "healthy",
  service_completed_successfully: "completed",
} as const;

/** Translates a service. Its images and bundles are placeholders. */
export async function translateService(context: ServiceContext): Promise<StackServiceJson> {
  const { project, service, name, report } = context;
  const Mode = modeOf(context);
  const isJob = (Mode.ReplicatedJob ?? Mode.GlobalJob) !== undefined;
  const task: TaskSpecJson = {
    ContainerSpec: await translateContainer(context),
    Resources: resourcesOf(context),
    RestartPolicy: restartOf(context, isJob),
    Placement: placementOf(context),
    Networks: attachmentsOf(context),
    LogDriver: service.logging && {
      Name: service.logging.driver,
      Options: service.logging.options,
    },
  };
  const EndpointSpec = endpointOf(context);
  const routeLabels = await translateRoutes(context);
  const translated = { task, endpoint: EndpointSpec, routeLabels };
  const { order, labels: orderLabels } = defaultOrderOf(context, translated);
  for (const key of ["update_config", "rollback_config"] as const) {
    if (isJob && service.deploy?.[key] !== undefined) {
      report.at("deploy", key).notice("has no effect on a job");
    }
  }
  return {
    Spec: {
      Name: name,
      Labels: {
        "waggle.compose": "true",
        ...(task.ContainerSpec.Mounts?.some(isLocalVolume) === true && {
          "waggle.pin-volumes": "true",
        }),
        ...(!isJob && orderLabels),
        ...(!isJob && mayBeSetupStep(context, routeLabels) && { "waggle.may-complete": "true" }),
        ...pullLabelsOf(service),
        ...routeLabels,
        ...(await buildFolderLabels(context)),
        ...service.deploy?.labels,
        ...scheduleLabelsOf(context),
        ...clusterLabelsOf(context),
        ...acceptedRiskLabelsOf(context),
        ...context.standbyLabels.get(context.key),
        ...(service.image !== undefined && { "com.docker.stack.image": service.image }),
        [STACK_LABEL]: project.model.name,
      },
      TaskTemplate: task,
      Mode,
      UpdateConfig: isJob ? undefined : rolloutOf(context, "update_config", order),
      RollbackConfig: isJob ? undefined : rolloutOf(context, "rollback_config", order),
      EndpointSpec,
    },
    DependsOn: dependenciesOf(context),
    PreStart: service.pre_start?.map((step) => stepOf(context, task, step)),
  };
}

function isLocalVolume({ Type, Source, VolumeOptions }: MountJson): boolean {
  const driver = VolumeOptions?.DriverConfig?.Name ?? "local";
  return Type === "volume" && Source !== undefined && driver === "local";
}

/** Translates `depends_on`. Skips optional dependencies on services whose profile is inactive. */
function dependenciesOf({ project: { model }, service }: ServiceContext): StackDependencyJson[] {
  return sortedEntries(service.depends_on)
    .filter(([key]) => Object.hasOwn(model.services, key))
    .map(([key, { condition, required, restart }]) => ({
      Service: serviceName(model.name, key),
      Condition: CONDITIONS[condition],
      Required: required,
      Restart: restart,
    }));
}

/**
 * Translates a `pre_start` step. It shares its service's files and networks, but not its network
 * aliases.
 */
function stepOf(context: ServiceContext, task: TaskSpecJson, step: Step): TaskSpecJson {
  const { ContainerSpec: container } = task;
  const anonymous = container.Mounts?.find(
    ({ Type, Source }) => Type === "volume" && Source === undefined,
  );
  if (anonymous !== undefined) {
    context.report
      .at("pre_start")
      .refuse(`a step cannot share the anonymous volume ${anonymous.Target}. Give it a name`);
  }
  const Image =
    step.image === undefined
      ? container.Image
      : namedImage(context, step.image, context.report.at("pre_start"));
  const Bundle = Image === "process" ? container.Bundle : undefined;
  return {
    ...task,
    ContainerSpec: {
      ...container,
      Image,
      Bundle,
      Command:
        step.entrypoint?.length === 0 && Image !== "process"
          ? [""]
          : (step.entrypoint ?? undefined),
      Args: step.command ?? undefined,
      Hostname: undefined,
      Env: variablesOf(context, step.environment),
      Dir: step.working_dir === undefined ? container.Dir : dirIn(Bundle, step.working_dir),
      User: step.user ?? (Image === container.Image ? container.User : undefined),
      Privileged: step.privileged,
      Healthcheck: { Test: ["NONE"] },
    },
    RestartPolicy: { Condition: "none" },
    Networks: task.Networks?.map((network) => ({ ...network, Aliases: undefined })),
  };
}
