// A node runs an image that its Engine already has without asking the registry, whichever stack has
// pulled or built it. So a user's request is checked before the managers store it.
import type { ControlApi } from "@waggle/swarm-manager";
import type { Caller, ContainerSpec, ServiceSpec } from "@waggle/swarm-state";
import {
  createConcurrencyLimiter,
  executorFor,
  IMAGE_LABEL,
  imageRepository,
  NO_REGISTRY_LOGIN,
  STACK_LABEL,
  STORED_IMAGE_HOST,
} from "@waggle/swarm-state/internal";
import { canAccessStack } from "../access/access.ts";
import { EngineApiError } from "../errors.ts";
import { IMAGE_LOOKUPS_AT_ONCE_MAX } from "../limits.ts";

interface AccessCheck {
  readonly caller: Caller;
  /** The unrestricted control API. */
  readonly control: ControlApi;
  readonly askRegistry: AskRegistry;
}

type Request<M extends keyof ControlApi> = Parameters<ControlApi[M]>[0];
type Image = Pick<ContainerSpec, "image" | "registryAuth">;

/**
 * - `refused`: the registry wants another login, or lacks the image.
 * - `away`: it is slow, overloaded or down.
 * - `unknown`: this node cannot ask it, because it has no Engine or no route to the registry.
 */
type RegistryAnswer = "served" | "refused" | "away" | "unknown";

/** Asks whether a registry serves the image with this login. Never rejects. */
export type AskRegistry = (image: Image) => Promise<RegistryAnswer>;

const specsOfStack = (stack: Request<"deployStack">["spec"]): ServiceSpec[] =>
  (stack?.services ?? []).flatMap((each) => [each, ...each.preStart]).map(({ spec }) => spec);

/** The specs in each request that can name a new image. */
const SPECS: { readonly [M in keyof ControlApi]?: (request: Request<M>) => ServiceSpec[] } = {
  createService: ({ spec }) => [spec],
  updateService: ({ spec }) => [spec],
  planStack: ({ spec }) => specsOfStack(spec),
  deployStack: ({ spec }) => specsOfStack(spec),
  createOneOff: ({ stack }) => specsOfStack(stack?.spec),
};

/**
 * Checks that the user may run each image in a request of the control API: the user's stacks have
 * it already, or its registry serves it to the user.
 * @throws EngineApiError 403.
 */
export async function requireImageAccess(
  check: AccessCheck,
  method: string,
  request: unknown,
): Promise<void> {
  const specs = SPECS[method as keyof ControlApi]?.(request as never) ?? [];
  const images = new Map(
    specs
      .map(({ task }) => task.container)
      .filter(({ image }) => isFromRegistry(image))
      .map((each) => [`${each.image} ${each.registryAuth}`, each]),
  );
  if (images.size === 0) return;
  const known = (await check.control.listServices()).flatMap(({ service }) =>
    [service.spec, service.previousSpec].filter((spec) => spec !== undefined),
  );
  const limited = createConcurrencyLimiter(IMAGE_LOOKUPS_AT_ONCE_MAX);
  await Promise.all(
    images.values().map((wanted) =>
      limited(async () => {
        const why = await whyRefused(check, wanted, known);
        if (why === undefined) return;
        const message = `user ${check.caller.name} may not use the image ${wanted.image}: ${why}`;
        throw new EngineApiError(403, message);
      }),
    ),
  );
}

/** The managers have their own rules for processes, uploaded images and the ids of images. */
function isFromRegistry(image: string): boolean {
  const isId = /^(?:sha256:)?[\da-f]+$/.test(image);
  return executorFor(image) === "docker" && !isId && !image.startsWith(`${STORED_IMAGE_HOST}/`);
}

async function whyRefused(
  { caller, askRegistry }: AccessCheck,
  { image, registryAuth }: Image,
  known: readonly ServiceSpec[],
): Promise<string | undefined> {
  const repository = repositoryOf(image);
  const related = known.filter((spec) => repositoryOf(givenImageOf(spec)) === repository);
  const own = related
    .filter(({ labels }) => canAccessStack(caller, labels[STACK_LABEL]))
    .map(({ task }) => task.container)
    .filter((each) => isFromRegistry(each.image));
  if (own.some((each) => versionOf(each.image) === versionOf(image))) return undefined;
  // A service keeps its login if a request has none.
  const login = registryAuth ?? own.find(hasLogin)?.registryAuth;
  const answer = await askRegistry({ image, registryAuth: login });
  if (answer === "served") return undefined;
  if (answer === "refused") {
    return "its registry lacks it, or wants another login. Nothing changed. Correct the name, run `docker login`, or ask an administrator. The docker command sends a login only with --with-registry-auth";
  }
  const isPrivate = related.some(
    ({ labels, task: { container } }) =>
      !canAccessStack(caller, labels[STACK_LABEL]) &&
      (hasLogin(container) || !isFromRegistry(container.image)),
  );
  const isPulled = related.some(({ task }) => isFromRegistry(task.container.image));
  // Without a route, the name is that of an image which an administrator has loaded on the nodes.
  if (own.length > 0 || (!isPrivate && (isPulled || answer === "unknown"))) return undefined;
  return "the manager could not ask its registry whether you have access. Nothing changed. Try again later, or ask an administrator to deploy it";
}

/** For an uploaded image, the name in the Compose file. A build leaves that tag in its Engine. */
function givenImageOf({ labels, task: { container } }: ServiceSpec): string {
  return isFromRegistry(container.image) ? container.image : (labels[IMAGE_LABEL] ?? "");
}

function hasLogin({ registryAuth = NO_REGISTRY_LOGIN }: Image): boolean {
  return registryAuth !== NO_REGISTRY_LOGIN;
}

/** The same text for all names of a repository that an Engine accepts. */
function repositoryOf(image: string): string {
  return imageRepository(image).replace(/^(?:(?:index\.)?docker\.io\/)?(?:library\/)?/, "");
}

/** The tag and the digest. */
function versionOf(image: string): string {
  return image.slice(imageRepository(image).length).replace(/^(?=@|$)/, ":latest");
}
