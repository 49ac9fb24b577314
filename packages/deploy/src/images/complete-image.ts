// Repairs incomplete images. The containerd image store does not download a layer that it has
// unpacked already, even if that came in another compression. Such an image runs, but its export
// lacks the layer, and Engine 28 does not describe it.
import { randomUUID } from "node:crypto";
import { Readable } from "node:stream";
import { finished } from "node:stream/promises";
import { isClientError } from "@waggle/client";
import { isUnanswered, messageOf } from "@waggle/client/internal";
import { streamArchive } from "../artifacts/archive.ts";
import { STORED_IMAGE_HOST } from "../artifacts/names.ts";
import type { Deployment } from "../deployment.ts";
import { ENGINE_WORK_TIMEOUT_MS } from "../limits.ts";
import { loadBuildCredentials } from "./build-credentials.ts";
import type { Credentials } from "./credentials.ts";
import { type Engine, type EngineImage, inspectImage, readMessages } from "./engines.ts";

/** An image in an Engine. */
interface EngineImageRef {
  readonly engine: Engine;
  readonly image: string;
  /** The image's platform. Default: the Engine's own. */
  readonly platform?: string | undefined;
  /**
   * The images whose credentials may be sent to a manager. Its responses must not influence this
   * list. Default: `image`.
   */
  readonly sources?: readonly string[];
}

type FetchContext = Pick<Deployment, "env" | "signal">;

/** An Engine has described or exported only a part of an image. */
export class IncompleteImage extends Error {
  constructor(why = "the Engine did not download them") {
    super(
      `the Docker Engine cannot export the image, because it has some layers only unpacked (${why}). Try again when the registry of its base answers, or use another Engine`,
    );
  }
}

/**
 * Calls `ship` with the description of an image. If the image is incomplete, the Engine first
 * downloads the rest.
 * @throws IncompleteImage
 */
export async function withCompleteImage<T>(
  deployment: FetchContext,
  located: EngineImageRef,
  ship: (image: EngineImage) => Promise<T>,
): Promise<T> {
  const attempt = async (): Promise<T> => {
    const found = await inspectImage(located.engine, located.image);
    if (!found.Os) throw new IncompleteImage();
    return ship(found);
  };
  try {
    return await attempt();
  } catch (error) {
    if (!(error instanceof IncompleteImage)) throw error;
    await fetchLayers(deployment, located);
    return attempt();
  }
}

/**
 * Downloads what the Engine lacks of a registry's image, or of the base of a built one.
 * @throws IncompleteImage
 */
export async function fetchLayers(
  deployment: FetchContext,
  located: EngineImageRef,
): Promise<void> {
  let base = await inspectImage(located.engine, located.image);
  while (base.Parent) base = await inspectImage(located.engine, base.Parent);
  const names = (base.RepoDigests ?? []).filter(
    (name) => !name.startsWith(`${STORED_IMAGE_HOST}/`),
  );
  const sources = located.sources ?? [located.image];
  const accounts = await loadBuildCredentials(deployment, located.engine, sources);
  let why = "it knows no registry for them";
  for (const image of names) {
    try {
      await buildFrom({ ...located, image }, accounts, deployment.signal);
      return;
    } catch (error) {
      if (deployment.signal.aborted || (isClientError(error) && isUnanswered(error))) throw error;
      why = messageOf(error);
    }
  }
  throw new IncompleteImage(why);
}

/**
 * Fetches the missing layers by building from the image. Another pull would skip the layers again.
 * BuildKit downloads all that its result has, and the images share them.
 */
async function buildFrom(
  { engine, image, platform }: EngineImageRef,
  accounts: readonly Credentials[],
  signal: AbortSignal,
): Promise<void> {
  const { withSession } = await import("./buildkit-session.ts");
  const tag = `${STORED_IMAGE_HOST}/built/layers:${randomUUID()}`;
  // A node removes the image later, if this fails.
  const remove = () => engine.api.request("DELETE", `/images/${tag}`).catch(() => undefined);
  await withSession(engine, accounts, signal, (session) => {
    const answer = engine.api.stream("POST", "/build", {
      query: { version: 2, session, t: tag, platform, pull: true },
      headers: { "content-type": "application/x-tar" },
      content: streamArchive([{ header: { name: "Dockerfile" }, content: `FROM ${image}` }]),
      signal,
      timeoutMs: ENGINE_WORK_TIMEOUT_MS,
    });
    return finished(Readable.from(readMessages(answer)).resume());
  }).finally(remove);
}
