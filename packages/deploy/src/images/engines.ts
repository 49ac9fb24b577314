import { spawn } from "node:child_process";
import { connect } from "node:net";
import { createInterface } from "node:readline";
import { Readable } from "node:stream";
import { finished } from "node:stream/promises";
import { type Client, type ClientOptions, createClient, isClientError } from "@waggle/client";
import type { Environment } from "@waggle/client/internal";
import type { Source } from "@waggle/compose/stack";
import type { ImageConfig, ShipContext } from "../artifacts/ship-context.ts";
import type { Deployment } from "../deployment.ts";
import { DOCKER_RESPONSE_TIMEOUT_MS, ENGINE_WORK_TIMEOUT_MS } from "../limits.ts";
import type { BaseChoices } from "./base-choices.ts";
import type { ContextSecrets } from "./build-plan.ts";
import { runProgram, dockerHost } from "./docker-cli.ts";
import { duplexOf } from "./duplex.ts";
import type { ImageLookups } from "./registry-lookup.ts";

/** A Docker Engine that can build and export images. */
export interface Engine {
  readonly api: Client;
  /** Such as `linux/amd64`. */
  readonly platform: string;
  /** Whether it may reach ports of this process on `127.0.0.1`. */
  readonly mayShareLoopback: boolean;
  /**
   * Whether it is reached by a socket of this machine, so that its bind mounts are this machine's
   * files.
   */
  readonly isOnThisMachine?: boolean;
  /**
   * Whether it lists containerd among its components, as Docker's Engine does and Podman does not.
   */
  readonly hasContainerd?: boolean;
  /** Its address for `docker`. Absent for the Engine of a manager. */
  readonly host?: string;
}

/**
 * An Engine's response to an image inspection. If `Os` is empty, only its ids and names are known.
 */
export interface EngineImage {
  readonly Id: string;
  readonly Os: string;
  readonly Architecture: string;
  readonly Variant?: string;
  readonly Created?: string;
  readonly RepoTags: readonly string[] | null;
  readonly RepoDigests?: readonly string[] | null;
  /** The id of the image of the step before, if the classic builder has made this one. */
  readonly Parent?: string;
  /** In bytes. */
  readonly Size: number;
  readonly Config: ImageConfig;
  /** Its manifest or index. Only in the image store of containerd, from Engine 28 on. */
  readonly Descriptor?: { readonly mediaType: string };
  /** The digests of the layers without compression. */
  readonly RootFS: { readonly Layers?: readonly string[] };
}

interface EngineVersion {
  readonly Os?: string;
  readonly Arch?: string;
  readonly Platform?: { readonly Name: string };
}

/**
 * Connects to the Engine that the `docker` command would use, if it responds. The caller must close
 * its `api`.
 */
export async function findLocalEngine(env: Environment): Promise<Engine | undefined> {
  const host = await dockerHost(env);
  const api = createClient(routeTo(host, env));
  const engine = await probeEngine(api, process.platform === "linux" && host.startsWith("unix://"));
  if (engine === undefined) api.close();
  return engine && { ...engine, host, isOnThisMachine: host.startsWith("unix://") };
}

/** The Engine at a socket, or behind the socket of a node. */
async function probeEngine(api: Client, mayShareLoopback = false): Promise<Engine | undefined> {
  const version = await api
    .version({ timeoutMs: DOCKER_RESPONSE_TIMEOUT_MS })
    .catch(() => undefined);
  const { Os, Arch, Platform } = (version ?? {}) as EngineVersion;
  const components = version?.Components?.map(({ Name }) => Name) ?? [];
  // A node with a Docker Engine adds itself to the Engine's components. A node without one reports
  // itself as the platform instead.
  const isBareNode = Platform?.Name === "Waggle" && !components.includes("Waggle");
  if (Os === undefined || Arch === undefined || isBareNode) return undefined;
  const hasContainerd = components.includes("containerd");
  return { api, platform: platformOf(Os, Arch), mayShareLoopback, hasContainerd };
}

export async function inspectImage({ api }: Engine, image: string): Promise<EngineImage> {
  return (await api.request("GET", `/images/${image}/json`)) as EngineImage;
}

/** Inspects an image. Resolves to undefined only if the Engine reports that it does not exist. */
export function findImage(engine: Engine, image: string): Promise<EngineImage | undefined> {
  return inspectImage(engine, image).catch((error: unknown) => {
    if (!isClientError(error) || ![400, 403, 404].includes(error.status)) throw error;
    return undefined;
  });
}

/** One line of the streamed response to a build or pull. */
interface EngineMessage {
  readonly stream?: string;
  readonly error?: string;
  readonly aux?: string | { readonly ID?: string };
}

/**
 * Yields the messages of a streamed response.
 *
 * @throws the error that a message reports.
 */
export async function* readMessages(
  answer: AsyncIterable<Uint8Array>,
): AsyncGenerator<EngineMessage> {
  const input = Readable.from(answer);
  try {
    for await (const line of createInterface({ input, crlfDelay: Infinity })) {
      const message = JSON.parse(line || "{}") as EngineMessage;
      if (message.error !== undefined) throw new Error(message.error);
      yield message;
    }
  } finally {
    input.destroy();
  }
}

/**
 * Pulls an image. An empty `platform` means the Engine's own.
 *
 * @throws the Engine's error.
 */
export async function pullImage(
  { api }: Engine,
  image: string,
  {
    registryAuth,
    platform,
    signal,
  }: { registryAuth: string; platform: string; signal: AbortSignal },
): Promise<void> {
  // Without a tag, the Engine would pull all tags.
  const query = { fromImage: /[:@][^/]*$/.test(image) ? image : `${image}:latest`, platform };
  const path = `/images/create?${new URLSearchParams(query).toString()}`;
  const options = {
    headers: { "x-registry-auth": registryAuth },
    signal,
    timeoutMs: ENGINE_WORK_TIMEOUT_MS,
  };
  await finished(Readable.from(readMessages(api.stream("POST", path, options))).resume());
}

/** Whether two platforms are equal, apart from a variant such as `v8`. */
export function isSamePlatform(a: string, b: string): boolean {
  const plain = (text: string): string => {
    const [os = "", architecture = ""] = text.split("/");
    return platformOf(os, architecture);
  };
  return plain(a) === plain(b);
}

const ARCHITECTURES: Readonly<Record<string, string>> = {
  x86_64: "amd64",
  aarch64: "arm64",
  armv7l: "arm",
  armv6l: "arm",
  i686: "386",
};

/** Formats a container platform. Containers on macOS run in Linux. */
function platformOf(os: string, architecture: string): string {
  return `${os === "darwin" ? "linux" : os}/${ARCHITECTURES[architecture] ?? architecture}`;
}

function routeTo(host: string, env: Environment): ClientOptions {
  if (host.startsWith("unix://")) return { socketPath: host.slice("unix://".length) };
  const { DOCKER_HOST, DOCKER_TLS = "", DOCKER_TLS_VERIFY = "" } = env;
  const [, name, port] = /^tcp:\/\/([\w.-]+):(\d+)$/.exec(DOCKER_HOST ?? "") ?? [];
  if (name !== undefined && DOCKER_TLS + DOCKER_TLS_VERIFY === "") {
    return { connect: () => connect(Number(port), name) };
  }
  // The `docker` CLI handles SSH, and the certificates of its contexts.
  return {
    connect: () => {
      const child = spawn("docker", ["system", "dial-stdio"], {
        env,
        stdio: ["pipe", "pipe", "ignore"],
      });
      const stream = duplexOf(child.stdout, child.stdin);
      child.on("error", (error) => stream.destroy(error));
      return stream.on("close", () => child.kill());
    },
  };
}

/**
 * The available build Engines and the target platforms. Each is detected on first use, and cached.
 */
export interface Builders {
  local(): Promise<Engine | undefined>;
  manager(): Promise<Engine | undefined>;
  /** False if the user asks for the classic builder. */
  readonly allowsBuildx: boolean;
  /** Whether buildx is allowed and installed. */
  hasBuildx(): Promise<boolean>;
  /** The platforms of the nodes, most frequent first. */
  platforms(): Promise<readonly string[]>;
  close(): Promise<void>;
}

export type BuildSource = Extract<Source, { kind: "build" }>;

/** Keeps secret files out of images, and off the manager that builds them. */
export interface ImageGuard {
  /** The secret files in the contexts of a build, if there are any. */
  secretsOf(build: BuildSource): Promise<ContextSecrets | undefined>;
  /** Notes an image that a manager has built from such a context. It stays only if it passes. */
  noteImage(engine: Engine, id: string): void;
  /**
   * Stops at the secret files in an image. Resolves to false if the user has removed them from the
   * context, so that it must be built again.
   * @param builds - The builds that have made it. None if the deployment has not built it.
   */
  checkImage(
    shipment: ImageShipContext,
    subject: { name: string; engine: Engine; image: EngineImage },
    builds: readonly BuildSource[],
  ): Promise<boolean>;
}

/** A `ShipContext` with the Engines that build and export its images. */
export interface ImageShipContext extends ShipContext {
  readonly builders: Builders;
  /** The builds that have started, by source and Engine. Each resolves to a name of its image. */
  readonly builds: Map<string, Promise<string>>;
  /** The lookups in registries, by image and login. */
  readonly lookups: Map<string, ImageLookups>;
  readonly guard?: ImageGuard | undefined;
  /** Which builds keep their base image. Without it, none does. */
  readonly bases?: BaseChoices | undefined;
}

export function createBuilders({ client, env }: Deployment): Builders {
  let local: Promise<Engine | undefined> | undefined;
  let manager: Promise<Engine | undefined> | undefined;
  let buildx: Promise<string | undefined> | undefined;
  let platforms: Promise<readonly string[]> | undefined;
  const allowsBuildx = env["DOCKER_BUILDKIT"] !== "0";
  return {
    local: () => (local ??= findLocalEngine(env)),
    manager: () => (manager ??= probeEngine(client)),
    allowsBuildx,
    hasBuildx: async () =>
      allowsBuildx &&
      (await (buildx ??= runProgram(["docker", "buildx", "version"], env))) !== undefined,
    platforms: () => (platforms ??= listNodePlatforms(client)),
    close: async () => (await local)?.api.close(),
  };
}

/** The platforms on which the nodes run containers, the most frequent first. */
async function listNodePlatforms(client: Client): Promise<readonly string[]> {
  const counts = new Map<string, number>();
  for (const { Description } of await client.nodes.list()) {
    const { OS = "", Architecture = "" } = Description.Platform ?? {};
    const platform = platformOf(OS, Architecture);
    if (Architecture !== "") counts.set(platform, (counts.get(platform) ?? 0) + 1);
  }
  return [...counts].sort(([a, m], [b, n]) => n - m || (a < b ? -1 : 1)).map(([name]) => name);
}
