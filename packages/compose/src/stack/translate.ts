import type { StackServiceJson } from "@waggle/client";
import type { ComposeModel, Project } from "../model/project.ts";
import { refuseStoppingBackupTools } from "./backup-tools.ts";
import { checkKeys } from "./check-keys.ts";
import type { StackContext } from "./context.ts";
import { refuseDroppedText, refuseKeysOfSteps } from "./dropped.ts";
import { StackFiles } from "./files.ts";
import { FolderContents } from "./folders/contents.ts";
import { leftVolumeHazards, withChangeHazards } from "./folders/hazards.ts";
import { ProjectFolders } from "./folders/folders.ts";
import { MountHistory } from "./folders/history.ts";
import { withPwdMounts } from "./folders/pwd-mounts.ts";
import { buildersOf } from "./images.ts";
import { checkJobs, withJobsAsServices } from "./jobs.ts";
import { KEYS } from "./keys.ts";
import { acceptedRisksOf } from "./accepted-risks.ts";
import { NAME_LENGTH_MAX } from "./limits.ts";
import { linksOf, networksOf } from "./networks.ts";
import { locateRefusal, type StackObject } from "./refusals.ts";
import { Diagnostics } from "./diagnostics.ts";
import { translateService } from "./service.ts";
import { SourcePlaceholders } from "./sources.ts";
import { standbyLabelsOf } from "./standby.ts";
import { serviceName, sortedEntries, validName } from "./text.ts";
import { noticeTraefikLabels } from "./traefik-labels.ts";
import type { DeployedResources, TranslateOptions, Translation } from "./translation.ts";
import { volumesFromOf, withInheritedMounts } from "./volumes-from.ts";

/**
 * Translates a project to a stack, with the names and labels of `docker stack deploy`. It reads the
 * files of secrets, configs and relative bind mounts from this machine, and changes nothing.
 * @param deployed - The stack's deployed services and volumes. Without it, a folder that is a
 *   volume there may become files.
 * @throws ComposeError `unsupported`, with a line for each key that a stack does not support.
 */
export async function translateProject(
  loaded: Project,
  deployed?: DeployedResources,
  options: TranslateOptions = {},
): Promise<Translation> {
  const given = withJobsAsServices(loaded);
  const root = new Diagnostics(withInheritedMounts(given));
  const history = new MountHistory(given, deployed);
  const contents = new FolderContents(options);
  const project = withInheritedMounts(await withPwdMounts(given, history, contents, root));
  const { model } = project;
  checkKeys(model, KEYS, root);
  checkJobs(model, root);
  refuseDroppedText(project, root);
  refuseKeysOfSteps(project, root);
  if (validName(model.name, NAME_LENGTH_MAX) !== model.name) {
    root
      .at("name")
      .refuse(
        `${model.name} cannot be the name of a stack. Set \`name\` to at most ${NAME_LENGTH_MAX} characters that end with a letter or digit`,
      );
  }
  const sources = new SourcePlaceholders();
  const files = new StackFiles(project, root);
  const folders = await ProjectFolders.decide(project, history, contents, root);
  const stack: StackContext = {
    project,
    sources,
    files,
    builders: buildersOf(model),
    folders,
    dependencies: awaitedIn(model),
    jobs: awaitedIn(model, "service_completed_successfully"),
    servers: awaitedIn(model, "service_healthy"),
    links: linksOf(model),
    standbyLabels: standbyLabelsOf(project, folders, root),
    acceptedRisks: acceptedRisksOf(project, root),
    publishers: new Map(),
  };
  const services: (StackObject & { readonly spec: StackServiceJson })[] = [];
  for (const [key, service] of sortedEntries(model.services)) {
    const name = serviceName(model.name, key);
    const report = root.at("services", key);
    if (name !== `${model.name}_${key}` && !folders.history.hasService(name)) {
      report.notice(`the service is called ${name}. Others still reach it as ${key}`);
    }
    refuseStoppingBackupTools(service, report);
    const isProcess = service.image === "process";
    const spec = await translateService({ ...stack, key, name, service, isProcess, report });
    services.push({ kind: "service", name, spec, report });
  }
  noticeTraefikLabels(
    model,
    root,
    (key) => !folders.history.hasService(serviceName(model.name, key)),
  );
  const networks = networksOf(model, root);
  return {
    notices: root.finish(),
    hazards: [...root.hazards, ...leftVolumeHazards(project, folders)],
    sources: sources.all,
    volumes: withChangeHazards(project, folders),
    volumesFrom: volumesFromOf(model, root),
    locateRefusal: (message) => locateRefusal([...services, ...networks, ...files.parts], message),
    toSpec: (references) => ({
      Name: model.name,
      Services: services.map(({ spec: { Spec, DependsOn, PreStart } }) => ({
        Spec: { ...Spec, TaskTemplate: sources.complete(Spec.TaskTemplate, references) },
        DependsOn,
        PreStart: PreStart?.map((task) => sources.complete(task, references)),
      })),
      Networks: networks.map(({ spec }) => spec),
      Secrets: files.all("secret"),
      Configs: files.all("config"),
    }),
  };
}

/** The keys of the services that others wait for with this condition. */
function awaitedIn({ services }: ComposeModel, wanted?: string): Set<string> {
  const dependencies = Object.values(services).flatMap((service) =>
    Object.entries(service.depends_on ?? {}),
  );
  return new Set(
    dependencies
      .filter(([, { condition }]) => wanted === undefined || condition === wanted)
      .map(([key]) => key),
  );
}
