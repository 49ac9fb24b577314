import { isAbsolute } from "node:path";
import type { ComposeModel } from "../model/project.ts";
import type { Service } from "../model/service.ts";
import type { ServiceContext } from "./context.ts";
import type { Diagnostics } from "./diagnostics.ts";

/** The placeholder of the service's own image. */
export function ownImage(context: ServiceContext): string {
  const { service, sources, name, isProcess, report } = context;
  const { build, image = "", platform } = service;
  if (isProcess || build === undefined) return namedImage(context, image, report.at("image"));
  const { model } = context.project;
  for (const [key, path] of Object.entries(build.additional_contexts ?? {})) {
    if (model.services[path.replace(/^service:/, "")]?.image === "process") {
      report
        .at("build", "additional_contexts", key)
        .refuse("names a process, which has no image. Name its folder instead");
    }
  }
  const aliases = [`service:${context.key}`, ...builtNamesOf(model, context.key, service)];
  const named = { image: service.image, aliases, platform, pullPolicy: service.pull_policy };
  return sources.add({ kind: "build", name, build, ...named });
}

/** Tells the nodes to use the images that they have. */
export function pullLabelsOf({ pull_policy: policy }: Service): Record<string, string> {
  return policy === "missing" || policy === "never" ? { "waggle.pull-policy": policy } : {};
}

/** Maps each tagged image name to the first service that builds it. */
export function buildersOf(model: ComposeModel): Map<string, Service> {
  const builders = new Map<string, Service>();
  for (const [key, service] of Object.entries(model.services).reverse()) {
    for (const image of builtNamesOf(model, key, service)) builders.set(tagged(image), service);
  }
  return builders;
}

/** The names that Compose gives to the image that a service builds. */
function builtNamesOf({ name }: ComposeModel, key: string, { build, image }: Service): string[] {
  return build === undefined ? [] : [image ?? `${name}-${key}`, ...(build.tags ?? [])];
}

/** The placeholder of an image with a name. Another service may build it. */
export function namedImage(
  { builders, service, sources, name }: ServiceContext,
  image: string,
  report: Diagnostics,
): string {
  if (image === "process") return image;
  // Catch the malformed names that an unset variable produces. The managers validate the rest.
  if (/^[/:@]|[/:@](?:$|[/:@-])|\s/.test(image)) {
    report.refuse(
      `"${image}" is not the name of an image. If a variable is missing in it, set that in .env`,
    );
  }
  const builder = builders.get(tagged(image));
  const { platform, pull_policy: pullPolicy } = service;
  if (builder?.build === undefined) {
    return sources.add({ kind: "image", name, image, platform, pullPolicy });
  }
  const { build } = builder;
  return sources.add({
    kind: "build",
    name,
    build,
    image: builder.image,
    platform: builder.platform ?? platform,
    pullPolicy: builder.pull_policy,
  });
}

/** The placeholder of the folder that a process has as its `build`. */
export function builtFolder({
  service,
  sources,
  name,
  isProcess,
  report,
}: ServiceContext): string | undefined {
  if (!isProcess || service.build === undefined) return undefined;
  const { context: path, dockerfile = "Dockerfile", ...others } = service.build;
  if (!isAbsolute(path)) {
    report
      .at("build")
      .refuse(
        "a process needs a folder of this machine. Clone the repository, and name its folder",
      );
  }
  for (const key of [
    ...Object.keys(others),
    ...(dockerfile === "Dockerfile" ? [] : ["dockerfile"]),
  ]) {
    if (!key.startsWith("x-")) {
      report.at("build", key).notice("has no effect: a process gets the folder as it is");
    }
  }
  return sources.add({ kind: "folder", name, path });
}

function tagged(image: string): string {
  const name = image.replace(/^(?:docker\.io\/)?(?:library\/)?/, "");
  return /[:@][^/]*$/.test(name) ? name : `${name}:latest`;
}
