// Names the anonymous volumes of a stack's replicas, so that they outlive their containers, as in
// Compose.
import { createHash } from "node:crypto";
import { posix } from "node:path";
import type { KeptVolume, Mount, Task } from "@waggle/swarm-state";
import { STACK_LABEL } from "@waggle/swarm-state/internal";
import { entriesAt, textAt } from "../../base/json.ts";
import { expanderOf, type TemplateNode } from "../../base/templates.ts";
import { referencedFiles } from "../../files/referenced-files.ts";
import type { EngineClient } from "../engine/client.ts";
import type { Container } from "../engine/container.ts";
import { inspectTemporaryContainer } from "../engine/containers.ts";
import { imagePath } from "../images/image-name.ts";
import { engineImageName } from "../images/stored-images.ts";

const SLUG_LENGTH_MAX = 40;

/**
 * The task with a name for each anonymous volume and each `VOLUME` of its image, if it keeps them.
 * @throws EngineError
 */
export async function withKeptVolumes(
  engine: EngineClient,
  task: Task,
  node: TemplateNode,
  signal: AbortSignal,
): Promise<Task> {
  if (task.keptVolumes === undefined) return task;
  const { container } = task.spec;
  const { mounts = [] } = container;
  const targetOf = targetsOf(task, node);
  const taken = new Set([
    ...mounts.map(targetOf),
    ...referencedFiles(container).map(({ target }) => target),
  ]);
  const added = [...new Set(await volumesOfImage(engine, task, signal))]
    .filter((target) => !taken.has(target))
    .map((target): Mount => ({ type: "volume", source: "", target, readOnly: false }));
  const named = [...mounts, ...added].map((mount) =>
    isAnonymous(mount) ? { ...mount, source: nameOf(task, targetOf(mount)) } : mount,
  );
  return { ...task, spec: { ...task.spec, container: { ...container, mounts: named } } };
}

/** The paths of the image's `VOLUME`s. */
async function volumesOfImage(
  engine: EngineClient,
  { id, spec }: Task,
  signal: AbortSignal,
): Promise<string[]> {
  const name = engineImageName(spec.container.image);
  const image = await engine.call("GET", `${imagePath(name)}/json`, { signal });
  // Engine 28 returns no details for an image if it has one of the layers only in unpacked form. A
  // probe container still inherits the image's settings.
  const described =
    textAt(image, "Os") === ""
      ? await inspectTemporaryContainer(engine, `waggle-image-probe-${id}`, name)
      : image;
  return entriesAt(described, "Config", "Volumes").map(([target]) => posix.resolve("/", target));
}

/**
 * The volumes of the container that the spec does not name. Tasks outside of stacks have none that
 * matter.
 */
export function unnamedVolumesOf(
  task: Task,
  node: TemplateNode,
  { volumes }: Container,
): readonly KeptVolume[] {
  if (task.service.labels[STACK_LABEL] === undefined) return [];
  const { mounts = [] } = task.spec.container;
  const named = new Set(mounts.filter((mount) => !isAnonymous(mount)).map(targetsOf(task, node)));
  // The agent may have added mounts of named volumes.
  const isOwn = (name: string): boolean =>
    /^[\da-f]{64}$/.test(name) || name.startsWith(`${task.service.name}.${task.slot}.`);
  return volumes.filter(({ name, target }) => !named.has(target) && isOwn(name));
}

/**
 * Adds the stack label to the volumes that a task creates, so that their owner is known after the
 * stack is removed. Only names containing `_` are labelled, since only they look like
 * `STACK_VOLUME`.
 */
export function withVolumeOwner(task: Task): Task {
  const { container } = task.spec;
  if (container.mounts === undefined) return task;
  const owner = { [STACK_LABEL]: task.service.labels[STACK_LABEL] ?? "" };
  const mounts = container.mounts.map((mount) =>
    mount.type === "volume" && mount.source.includes("_")
      ? { ...mount, volume: { ...mount.volume, labels: { ...owner, ...mount.volume?.labels } } }
      : mount,
  );
  return { ...task, spec: { ...task.spec, container: { ...container, mounts } } };
}

/**
 * The name for an anonymous volume, such as `shop_db.1.var-lib-redis-5f2c9a`. A volume from
 * before 0.6.0 keeps its name.
 */
function nameOf({ keptVolumes = [], status, service, slot }: Task, target: string): string {
  const known = [...keptVolumes, ...(status.volumes ?? [])].find((each) => each.target === target);
  const slug = (target.match(/\w+/g) ?? []).join("-").slice(-SLUG_LENGTH_MAX);
  const hash = createHash("sha256").update(target).digest("hex").slice(0, 6);
  return known?.name ?? `${service.name}.${slot}.${slug}-${hash}`;
}

function isAnonymous({ type, source }: Mount): boolean {
  return type === "volume" && source === "";
}

/** The target of a mount as the Engine shows it. */
function targetsOf(task: Task, node: TemplateNode): (mount: Mount) => string {
  const expand = expanderOf(task, node);
  return ({ target }) => posix.resolve("/", expand(target));
}
