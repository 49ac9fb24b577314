import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { createGzip } from "node:zlib";
import type { Build } from "@waggle/compose";
import { archiveEntryOf, streamArchive, listFolder } from "../artifacts/archive.ts";
import { readIgnoreFile } from "../artifacts/dockerignore.ts";
import { fingerprintOf, type ListedEntry } from "../artifacts/fingerprint.ts";
import { STORED_IMAGE_HOST } from "../artifacts/names.ts";
import { noticeForPaths } from "../artifacts/notices.ts";
import { ENGINE_WORK_TIMEOUT_MS } from "../limits.ts";
import { loadBuildCredentials, loginsHeader } from "./build-credentials.ts";
import {
  argumentsOf,
  dockerfileOf,
  type BuildPlan,
  extraHostsOf,
  isRemote,
  ulimitsOf,
} from "./build-plan.ts";
import { createTraceReader } from "./buildkit-trace.ts";
import { credentialsFor } from "./credentials.ts";
import { proxyArguments } from "./docker-cli.ts";
import { imagesOf } from "./dockerfile-images.ts";
import { type ImageShipContext, type Engine, inspectImage, readMessages } from "./engines.ts";
import { removeImage, withoutCache } from "./leftovers.ts";
import { hasLocalBase, pullBaseImages, guardBuiltBases } from "./local-base-images.ts";
import { buildUnlessRepeated } from "./repeated-build.ts";

/** The classic builder, or BuildKit. */
type Builder =
  | { readonly version: 1 }
  | { readonly version: 2; readonly session?: string; readonly pull?: boolean };

/** Build keys that need `docker buildx`, because the Engine API does not support them. */
const ONLY_WITH_BUILDX = [
  "additional_contexts",
  "cache_to",
  "entitlements",
  "no_cache_filter",
  "privileged",
  "secrets",
  "ssh",
] as const;

/**
 * Matches Dockerfile syntax that needs BuildKit. The classic builder is preferred: only it can keep
 * an uploaded Dockerfile out of `COPY .`.
 */
const NEEDS_BUILDKIT =
  /^#\s*syntax\s*=|^\s*(?:(?:RUN|COPY|ADD)\s+)?(?:--\S+\s+)*--(?:mount|network|security|chmod|link|parents|exclude|checksum|keep-git-dir)\b|^\s*(?:RUN|COPY)\s.*<<-?["']?\w|\b(?:BUILD|TARGET)(?:PLATFORM|OS|ARCH)\b/im;

/** A Dockerfile that is inline, ignored or outside of the context is uploaded under this name. */
const SENT_DOCKERFILE = ".waggle.Dockerfile";

/** The line in which the classic builder names the image of a step. */
const STEP_RESULT = /^ ---> ([\da-f]{12})\n$/;

/** The line with which the classic builder begins the `ONBUILD` steps of a base. */
const BUILD_TRIGGER = /# Executing \d+ build trigger/;

/** The first key of a build that needs `docker buildx`. */
export function keyForBuildx(build: Build): string | undefined {
  return ONLY_WITH_BUILDX.find((key) => {
    const value = build[key] ?? false;
    return value === true || Object.keys(value).length > 0;
  });
}

/** Builds with the API of an Engine. Returns the id of the image. */
export async function buildWithEngine(
  shipment: ImageShipContext,
  engine: Engine,
  plan: BuildPlan,
): Promise<string> {
  const { env, signal } = shipment;
  const listedAtMs = Date.now();
  const { dockerfile, name, entries } = await loadBuildContext(plan);
  const args = { ...(await proxyArguments(env, engine.host)), ...argumentsOf(plan.build) };
  const images = imagesOf(dockerfile, args);
  const accounts = await loadBuildCredentials(shipment, engine, images);
  const headers = {
    "content-type": "application/x-tar",
    "x-registry-config": loginsHeader(accounts),
  };
  const queryFor = (builder: Builder): string =>
    queryOf({ ...plan, build: { ...plan.build, args } }, name, builder);
  const build = (builder: Builder, followed = plan): Promise<string> => {
    const query = queryFor(builder);
    const content = entries && packContext(engine, entries);
    const options = { headers, content, signal, timeoutMs: ENGINE_WORK_TIMEOUT_MS };
    const run = () =>
      followBuild(
        shipment,
        engine,
        followed,
        engine.api.stream("POST", `/build?${query}`, options),
      );
    // The classic builder deletes the context after the build. BuildKit keeps it in its cache.
    if (builder.version === 1 || plan.secretFiles === undefined) return run();
    noteLostCache(shipment, plan);
    return withoutCache(shipment, engine, run);
  };
  if (!NEEDS_BUILDKIT.test(dockerfile)) {
    const fingerprint = entries && fingerprintOf(entries, listedAtMs);
    const inputs = { plan, dockerfile, images, fingerprint, query: queryFor({ version: 1 }) };
    const { id, isRepeated } = await buildUnlessRepeated(shipment, engine, inputs, () =>
      build({ version: 1 }),
    );
    if (isRepeated && engine.host === undefined) await tagForCleanup(engine, plan, [id]);
    return id;
  }
  const hasOwn = await hasLocalBase(shipment, engine, plan, images);
  const logins = await Promise.all(images.map((image) => credentialsFor(image, env)));
  // BuildKit of Engine 20.10 does not reach all private registries that the Engine does, such as
  // some without TLS.
  const pullsFirst = hasOwn || logins.some((login) => login !== undefined);
  if (pullsFirst) await pullBaseImages(shipment, engine, plan, images);
  const buildKit = { version: 2, ...(pullsFirst && { pull: false }) } as const;
  if (hasOwn) return build(buildKit, await guardBuiltBases(shipment, engine, plan));
  const { withSession } = await import("./buildkit-session.ts");
  return withSession(engine, accounts, signal, (session) => build({ ...buildKit, session }));
}

/** A context for a manager crosses the user's uplink. Engines detect gzip by content. */
function packContext({ host }: Engine, entries: readonly ListedEntry[]): AsyncIterable<Uint8Array> {
  const archive = streamArchive(entries);
  return host === undefined ? pipeline(archive, createGzip(), () => undefined) : archive;
}

/** Reports the output of a build, and returns the id of its image. */
async function followBuild(
  shipment: ImageShipContext,
  engine: Engine,
  plan: BuildPlan,
  response: AsyncIterable<Uint8Array>,
): Promise<string> {
  const readTrace = createTraceReader();
  /** The image of each stage. */
  const ids: string[] = [];
  let lastStep: string | undefined;
  let result: string | undefined;
  let mayRead = plan.secretFiles?.isRead === true;
  try {
    for await (const { stream = "", aux } of readMessages(response)) {
      plan.onOutput(typeof aux === "string" ? readTrace(Buffer.from(aux, "base64")) : stream);
      if (typeof aux === "object" && aux.ID !== undefined) ids.push(aux.ID);
      lastStep = STEP_RESULT.exec(stream)?.[1] ?? lastStep;
      mayRead ||= plan.secretFiles !== undefined && BUILD_TRIGGER.test(stream);
    }
    result = ids.at(-1);
  } finally {
    // A failed build leaves the image of its last good step.
    const isOnManager = engine.host === undefined;
    const own = isOnManager ? await tagForCleanup(engine, plan, [...ids, lastStep]) : [];
    const stages = own.filter((id) => mayRead && id !== result).reverse();
    if (stages.length > 0) noteLostCache(shipment, plan);
    for (const id of stages) await removeImage(shipment, engine, id);
  }
  if (result === undefined) throw new Error("the Engine ended the build without an image");
  return result;
}

function noteLostCache({ notify }: ImageShipContext, { tags, secretFiles }: BuildPlan): void {
  const text = "the manager keeps no cache of this build, because its context has secret files";
  for (const notice of noticeForPaths(secretFiles?.names ?? [], text)) {
    notify(tags[0], `${notice}. List those that it does not need in .dockerignore`);
  }
}

/**
 * Tags images for garbage collection. A node removes an unused image after a day if all its tags
 * belong to the managers' image store. Resolves to the ids of those that this build has made.
 */
async function tagForCleanup(
  engine: Engine,
  { tags: [own] }: BuildPlan,
  ids: readonly (string | undefined)[],
): Promise<string[]> {
  const repo = `${STORED_IMAGE_HOST}/built/${own}`;
  const tagged = new Set<string>();
  const name = async (id: string): Promise<void> => {
    const { Id, RepoTags } = await inspectImage(engine, id);
    const tag = Id.slice("sha256:".length);
    // A stage without steps has the id of its base, which is not this build's.
    const isOwn = (each: string): boolean => each === `${own}:latest` || each === `${repo}:${tag}`;
    if (RepoTags?.length && !RepoTags.some(isOwn)) return;
    await engine.api.request("POST", `/images/${Id}/tag`, { query: { repo, tag } });
    tagged.add(Id);
  };
  // An image that stays is no reason to fail the deployment.
  for (const id of ids) if (id !== undefined) await name(id).catch(() => undefined);
  return [...tagged];
}

/**
 * Reads the images that the Dockerfile references. Returns none for a remote context, whose
 * Dockerfile is not available.
 */
export async function readDockerfileImages(build: Build): Promise<string[]> {
  if (isRemote(build.context)) return [];
  return imagesOf((await readDockerfile(build)).dockerfile, argumentsOf(build), build.target);
}

/** Reads the Dockerfile of a local context. If `ignoreFile` exists, it replaces `.dockerignore`. */
export async function readDockerfile(
  build: Build,
): Promise<{ file: string; dockerfile: string; ignoreFile?: string }> {
  const { dockerfile_inline: inline } = build;
  const file = dockerfileOf(build);
  if (inline !== undefined) return { file, dockerfile: inline };
  return { file, dockerfile: await readFile(file, "utf8"), ignoreFile: `${file}.dockerignore` };
}

async function loadBuildContext({
  build,
  secretFiles,
}: BuildPlan): Promise<{ dockerfile: string; name: string; entries?: ListedEntry[] }> {
  const { context, dockerfile: name = "Dockerfile", dockerfile_inline: inline } = build;
  if (isRemote(context)) {
    if (inline === undefined) return { dockerfile: "", name };
    throw new Error("dockerfile_inline with a remote context needs docker buildx");
  }
  const { file, dockerfile, ignoreFile } = await readDockerfile(build);
  const rules = await readIgnoreFile(ignoreFile, join(context, ".dockerignore"));
  const withheld = secretFiles?.withheld.map((each) => join(context, each)) ?? [];
  const files = await listFolder(context, rules, (path) => withheld.includes(path));
  const own = files.map((local) => ({ ...archiveEntryOf(local), local }));
  const listed = files.find(({ path, stats }) => path === file && stats.isFile());
  if (inline === undefined && listed !== undefined) {
    return { dockerfile, name: listed.name, entries: own };
  }
  // The classic builder keeps both out of `COPY .` if they are ignored. BuildKit takes an uploaded
  // context as it is.
  const ignore = {
    header: { name: ".dockerignore" },
    content: `.dockerignore\n${SENT_DOCKERFILE}`,
  };
  const entries = [
    ...own.filter(({ header }) => header.name !== ignore.header.name),
    { header: { name: SENT_DOCKERFILE }, content: dockerfile },
    ...(NEEDS_BUILDKIT.test(dockerfile) ? [] : [ignore]),
  ];
  return { dockerfile, name: SENT_DOCKERFILE, entries };
}

function queryOf(
  { build, tags, platform }: BuildPlan,
  dockerfile: string,
  builder: Builder,
): string {
  const { context } = build;
  const parameters = {
    dockerfile,
    remote: isRemote(context) ? context : undefined,
    t: tags,
    platform,
    target: build.target,
    buildargs: JSON.stringify(argumentsOf(build)),
    labels: JSON.stringify(build.labels ?? {}),
    cachefrom: JSON.stringify(build.cache_from ?? []),
    nocache: build.no_cache,
    pull: build.pull,
    networkmode: build.network,
    extrahosts: extraHostsOf(build),
    shmsize: build.shm_size,
    ulimits: JSON.stringify(ulimitsOf(build)),
    forcerm: true,
    ...builder,
  };
  const query = new URLSearchParams();
  for (const [name, values = []] of Object.entries(parameters)) {
    for (const value of [values].flat()) query.append(name, String(value));
  }
  return query.toString();
}
