// Takes a project through `route from-traefik` and the steps of `deploy`, to the relay's routes.
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { loadProject, type Project as ComposeProject } from "@waggle/compose";
import { translateTraefik } from "@waggle/compose/internal";
import { translateProject } from "@waggle/compose/stack";
import type { Route } from "@waggle/relay";
import { readRouteLabels } from "@waggle/swarm-state/internal";
import { stringify } from "yaml";
import { type Project, USERS } from "./projects.ts";
import type { Labels } from "./proxies.ts";

export interface Translation {
  /** Both Compose files. */
  readonly text: string;
  /** What Docker gives to Traefik. */
  readonly containers: readonly Labels[];
  readonly todos: readonly string[];
  readonly routes: readonly Route[];
  /** Why the deployment fails. */
  readonly problem: string | undefined;
}

export async function translate(project: Project, directory: string): Promise<Translation> {
  const { image, flags } = project.setup;
  const entryPoints = ["--entrypoints.web.address=:80", "--entrypoints.websecure.address=:443"];
  const command = ["--providers.docker", ...entryPoints, ...flags];
  const services: Record<string, object> = {
    traefik: { image, command, ports: ["80:80", "443:443"] },
  };
  for (const [name, labels] of project.labels) {
    services[name] = { image: "app", labels: labels.map((label) => `traefik.http.${label}`) };
  }
  const compose = stringify({ services }, { lineWidth: 0 });
  const files = [join(directory, "compose.yaml"), join(directory, "routes.yaml")] as const;
  const options = { directory, env: USERS, name: "shop" };
  await writeFile(files[0], compose);
  const original = await loadProject({ ...options, files: [files[0]] });
  const { text, remarks } = await translateTraefik(original);
  await writeFile(files[1], text);
  return {
    text: compose + text,
    containers: [...project.labels.keys()].map((key) => original.model.services[key]?.labels ?? {}),
    todos: remarks.filter(({ needsEdit }) => needsEdit).map(({ message }) => message),
    ...(await loadProject({ ...options, files })
      .then(deploy)
      .catch((error: unknown) => ({ routes: [], problem: String(error) }))),
  };
}

async function deploy(project: ComposeProject): Promise<Pick<Translation, "routes" | "problem">> {
  const { toSpec, sources } = await translateProject(project);
  const stack = toSpec(new Map(sources.map((source) => [source, source.name])));
  const secretOf = (name: string): string =>
    atob(stack.Secrets?.find(({ Name }) => Name === name)?.Data ?? "");
  const routes = stack.Services.flatMap(({ Spec }) => {
    const { routes: own, problem } = readRouteLabels(Spec.Labels ?? {});
    if (problem !== undefined) throw new Error(problem);
    return own.map(({ port, password, ...route }) => ({
      ...route,
      id: route.host + route.path,
      pool: port === undefined ? undefined : `${Spec.Name?.replace("shop_", "")}:${port}`,
      htpasswd: password && secretOf(password),
    }));
  });
  return { routes, problem: undefined };
}
