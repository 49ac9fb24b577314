import type { Client, ContainerSpecJson, StackSpecJson } from "@waggle/client";
import type { Project } from "@waggle/compose";
import type { Source } from "@waggle/compose/stack";
import { shipProject, translate } from "./deploy-project.ts";
import { type Deployment, createDeployment } from "./deployment.ts";
import { ImageRequests } from "./images/image-requests.ts";
import type { ApplyOptions } from "./options.ts";
import { SecretGuard } from "./secret-files/guard.ts";
import { VolumeSeeder, type TranslatedProject } from "./volumes/volume-seeder.ts";

/**
 * Prepares a service that is not deployed for a one-off command: builds and uploads its image and
 * folders, and fills its new volumes. Changes no service.
 * @param project - The result of `loadProject` with the option `service`.
 * @param name - The complete name of the service, such as `shop_tools`.
 * @returns the value of `Stack` for `client.once`.
 * @throws DeployError; ComposeError if a stack cannot run the project; ClientError if a request
 *   fails.
 */
export async function shipService(
  client: Client,
  project: Project,
  name: string,
  options: Pick<
    ApplyOptions,
    "onEvent" | "signal" | "env" | "accept" | "confirmHazard" | "confirmRemedy"
  > = {},
): Promise<StackSpecJson> {
  const deployment = createDeployment(client, project.model.name, options);
  const translated = await translate(deployment, project);
  const { translation } = translated;
  // Give each source a placeholder that no real image or path can equal. The placeholders left in
  // the spec show which sources the service needs.
  const placeholders = new Map(translation.sources.map((source, at) => [source, `\0${at}`]));
  const toSpec = (references: ReadonlyMap<Source, string>): StackSpecJson =>
    withOnly(name, translation.toSpec(new Map([...placeholders, ...references])));
  const needed = namesIn(toSpec(placeholders));
  const sources = translation.sources.filter((source) => needed.includes(placeholders.get(source)));
  const images = new ImageRequests({ sources, toSpec }, translated.deployed);
  await using guard = new SecretGuard(deployment, project);
  const { spec, uploadRest } = await shipProject(deployment, translated, guard, images);
  await prepareVolumes(deployment, translated, spec);
  await uploadRest();
  return spec;
}

function withOnly(name: string, stack: StackSpecJson): StackSpecJson {
  const service = stack.Services.find(({ Spec }) => Spec.Name === name);
  if (service === undefined) throw new TypeError(`the project has no active service ${name}`);
  const { ContainerSpec: container, Networks: networks = [] } = service.Spec.TaskTemplate;
  const secrets = container.Secrets?.map(({ SecretName }) => SecretName) ?? [];
  const configs = container.Configs?.map(({ ConfigName }) => ConfigName) ?? [];
  // The secrets of routes are left out, so the routes must go too.
  const labels = Object.entries(service.Spec.Labels ?? {}).filter(
    ([key]) => !key.startsWith("waggle.route"),
  );
  return {
    Name: stack.Name,
    Services: [
      { Spec: { ...service.Spec, Labels: Object.fromEntries(labels), EndpointSpec: undefined } },
    ],
    Networks: stack.Networks?.filter(({ Name }) => networks.some(({ Target }) => Target === Name)),
    Secrets: stack.Secrets?.filter(({ Name }) => secrets.includes(Name)),
    Configs: stack.Configs?.filter(({ Name }) => configs.includes(Name)),
  };
}

/** The images, bundles and volumes of the spec. */
function namesIn({ Services: services }: StackSpecJson): (string | undefined)[] {
  const namesOf = ({ Image, Bundle, Mounts = [] }: ContainerSpecJson) => [
    Image,
    Bundle,
    ...Mounts.map(({ Source }) => Source),
  ];
  return services.flatMap(({ Spec }) => namesOf(Spec.TaskTemplate.ContainerSpec));
}

/**
 * Seeds the service's new volumes. The one-off command would otherwise create such a volume empty,
 * and no later deployment would fill it. Nor must the command run on the old files of another one.
 */
async function prepareVolumes(
  deployment: Deployment,
  project: TranslatedProject,
  spec: StackSpecJson,
): Promise<void> {
  const mounted = namesIn(spec);
  const own = project.translation.volumes.filter(({ name }) => mounted.includes(name));
  await deployment.requireAccepted(own.flatMap(({ changeHazard }) => changeHazard ?? []));
  const volumes = own.filter(({ isNew, isFilled }) => isNew && isFilled);
  if (volumes.length === 0) return;
  const data = new VolumeSeeder(deployment, project);
  try {
    const plan = await deployment.client.stacks.plan(spec.Name, { Spec: spec });
    const { hazards, execute } = await data.planFills(plan, volumes);
    await deployment.requireAccepted(hazards);
    await execute();
  } finally {
    await data.close();
  }
}
