// Finds the service that runs Traefik, whatever it and its image are called.
import { ComposeError } from "../errors.ts";
import type { Project } from "../model/project.ts";
import type { Service } from "../model/service.ts";
import { type Image, readImage } from "./proxy-image.ts";
import { type Remark, todo } from "./settings.ts";

/** A service with its image. */
export interface Container {
  readonly key: string;
  readonly service: Service;
  readonly image: Image;
}

/** The result of {@link findProxy}. */
export interface FoundProxy {
  readonly container: Container | undefined;
  /** Name the services that may run a Traefik whose configuration is not read. */
  readonly doubts: readonly Remark[];
}

const IMAGE = /(?:^|\/)traefik(?:[:@][^/]*)?$/;
const COMMAND =
  /^(?:\S*\/)?traefik(?:\s|$)|(?:^|[\s"'])--(?:providers\.(?:docker|swarm|file)\b|entrypoints\.\w+\.address)/i;
const VARIABLE = /^TRAEFIK_(?:PROVIDERS_(?:DOCKER|SWARM)|ENTRYPOINTS_\w+_ADDRESS$)/i;
const STATIC_FILE = /^(?:\/etc\/traefik(?:\/traefik\.\w+)?|\/traefik\.(?:toml|ya?ml))\/?$/;

/** @throws ComposeError `unsupported` if several services run Traefik. */
export async function findProxy(project: Project): Promise<FoundProxy> {
  const active = await containersOf(project.model.services);
  const [container, second] = active.filter(runsTraefik);
  if (container && second) {
    const message = `both ${container.key} and ${second.key} run Traefik. Leave one of them out, with its applications.`;
    throw new ComposeError("unsupported", message, project.locate(["services", second.key]));
  }
  const doubt = ({ key }: Container, text: string): Remark =>
    todo({ name: `services.${key}`, place: project.locate(["services", key]) }, text);
  const inactive = container ? [] : await containersOf(project.inactiveServices ?? {});
  const doubts = [
    ...active
      .filter((each) => each !== container && mayRunTraefik(each, container === undefined))
      .map((each) =>
        doubt(
          each,
          "may run a Traefik whose configuration the project does not show. Add that configuration, or leave the service out",
        ),
      ),
    ...inactive
      .filter((each) => runsTraefik(each) || isNamed(each) || mayRunTraefik(each, false))
      .map((each) =>
        doubt(each, "may run Traefik, but its profile is not active. Name that with --profile"),
      ),
  ];
  return { container, doubts };
}

function containersOf(services: Project["model"]["services"]): Promise<Container[]> {
  return Promise.all(
    Object.entries(services).map(async ([key, service]) => ({
      key,
      service,
      image: await readImage(service),
    })),
  );
}

function runsTraefik({ key, service, image }: Container): boolean {
  const { entrypoint, command, environment, volumes = [], configs = [] } = service;
  const paths = [...image.files.keys(), ...[...volumes, ...configs].map(({ target }) => target)];
  // An application can get such variables from a shared env_file, and a helper can share the files.
  const isConfigured =
    [...image.environment.keys(), ...Object.keys(environment ?? {})].some((name) =>
      VARIABLE.test(name),
    ) || paths.some((path) => STATIC_FILE.test(path ?? ""));
  return (
    [image.base, service.image ?? key].some((name) => IMAGE.test(name)) ||
    [entrypoint ?? image.entrypoint, command ?? image.command].some((words) =>
      COMMAND.test(words?.join(" ") ?? ""),
    ) ||
    (isConfigured && (takesWebPort(service) || service.network_mode === "host"))
  );
}

/** @param isMissing - Whether no other service is known to run Traefik. */
function mayRunTraefik(container: Container, isMissing: boolean): boolean {
  const { service } = container;
  const labels = Object.entries({ ...service.labels, ...service.deploy?.labels });
  const seesEngine =
    service.use_api_socket === true ||
    service.volumes?.some(({ source }) => /(?:docker|podman)\.sock$/.test(source ?? "")) === true;
  const signs = [takesWebPort(service), seesEngine, isNamed(container)].filter(Boolean).length;
  if (!isMissing) return takesWebPort(service) && signs > 1;
  const isApplication = labels.some(([name]) => /^traefik\..*\.rule$/i.test(name));
  const mayListen =
    service.network_mode === "host" ||
    service.ports?.some(({ target }) => target === 80 || target === 443) === true;
  return (
    signs > 1 ||
    container.key === "traefik" ||
    labels.some(([, value]) => /^(?!noop)\w+@internal$/.test(value)) ||
    (!isApplication && (takesWebPort(service) || (mayListen && signs > 0)))
  );
}

function isNamed({ key, service, image }: Container): boolean {
  return [key, service.container_name, service.image, image.base].some((name) =>
    /traefik[^/]*$/i.test(name ?? ""),
  );
}

function takesWebPort({ ports = [] }: Service): boolean {
  return ports.some(({ published }) => published === "80" || published === "443");
}
