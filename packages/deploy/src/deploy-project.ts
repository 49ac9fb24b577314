import type { Client, DeployRequestJson, StackSpecJson } from "@waggle/client";
import { servicesOfStack } from "@waggle/client/internal";
import type { Project } from "@waggle/compose";
import { translateProject, type Translation } from "@waggle/compose/stack";
import { printNotices } from "../../../apps/swarm-node/src/cli/project.ts";
import type { CliIo } from "../../../apps/swarm-node/src/io/cli-io.ts";
import { type ApplyOptions, applyToStack } from "./apply.ts";
import { readDeployed } from "./deployed.ts";
import { ProjectData } from "./volumes/project-data.ts";
import { repeatWhileDown } from "./deployment.ts";
import { requireSchedules } from "./schedules.ts";
import { shipSources } from "./ship.ts";
import type { ShipOptions } from "./artifacts/shipment.ts";

/** A Compose project that the swarm can run. */
export interface TranslatedProject extends Project {
  readonly translation: Translation;
}

/** Prints what will differ from Compose. @throws ComposeError with all that cannot be carried out. */
export async function translate(
  client: Client,
  project: Project,
  io: CliIo,
): Promise<TranslatedProject> {
  const deployed = await readDeployed(client, project.model.name).catch(async (error: unknown) => {
    // A mistake in the file shows also without a swarm.
    await translateProject(project);
    throw error;
  });
  const translation = await translateProject(project, deployed);
  await printNotices([...project.notices, ...translation.notices], io);
  return { ...project, translation };
}

/** Brings the project's images and folders to the managers, and applies it to its stack. */
export async function deployProject(
  client: Client,
  project: TranslatedProject,
  request: Pick<DeployRequestJson, "OnFailure" | "Timeout">,
  options: ApplyOptions & { readonly io: CliIo },
): Promise<void> {
  const spec = await shipProject(client, project, options);
  await repeatWhileDown(() => requireSchedules(client, spec), options.io);
  const data = new ProjectData(client, project, options.io);
  try {
    await data.settle();
    await applyToStack(client, spec.Name, { ...request, Spec: spec }, { ...options, data });
  } finally {
    await data.close();
  }
}

async function shipProject(
  client: Client,
  { model, files, translation }: TranslatedProject,
  { io, dryRun = false }: ApplyOptions & { readonly io: CliIo },
): Promise<StackSpecJson> {
  // Also finds a node that is no manager, before anything is built.
  const running = await servicesOfStack(client, model.name);
  const credentials = new Map<string, string>();
  const shipping: ShipOptions = {
    client,
    io,
    dryRun,
    currentImages: running.map(({ Spec }) => Spec.TaskTemplate.ContainerSpec.Image),
    running: new Map(
      running.map(({ Spec: { Name, Labels, TaskTemplate } }) => [
        Name,
        { image: TaskTemplate.ContainerSpec.Image, given: Labels["com.docker.stack.image"] },
      ]),
    ),
    // They can hold secrets, and a change of them must not restart other services.
    leaveOut: [...files, ...Object.values(model.secrets ?? {}).flatMap(({ file }) => file ?? [])],
    secrets: model.secrets,
    onRegistryAuth: (image, auth) => credentials.set(image, auth),
  };
  // If the manager dies, the next one of the context gets the layers that it lacks.
  const references = await repeatWhileDown(() => shipSources(translation.sources, shipping), io);
  const spec = translation.toSpec(references);
  const services = spec.Services.map((service) => ({
    ...service,
    RegistryAuth: credentials.get(service.Spec.TaskTemplate.ContainerSpec.Image),
  }));
  return { ...spec, Services: services };
}
