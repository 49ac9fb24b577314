import { encodeDispatcherMessage, isSessionCodecError } from "@waggle/swarm-state";
import type { Assignments, Dependency, DispatcherMessage, Site, Task } from "@waggle/swarm-state";
import {
  DEPENDENCIES_PER_MESSAGE_MAX,
  FILE_CHARACTERS_PER_MESSAGE_MAX,
  TASKS_PER_FRAME_MAX,
} from "./limits.ts";

/** Encoded frames of frozen messages, which are sent to many agents. */
const frames = new WeakMap<DispatcherMessage, Uint8Array>();

/**
 * Encodes `message` as one frame. Assignments that are too large are split into several frames,
 * encoded one by one. In mode `complete`, the agent applies the assignments only after the last
 * frame.
 * @throws SessionCodecError
 */
export function* framesOf(message: DispatcherMessage): Generator<Uint8Array, void, undefined> {
  const halves = splitInHalf(message);
  if (halves === undefined) {
    yield encodeDispatcherMessage(message);
    return;
  }
  const frame = frameIfItFits(message);
  if (frame === undefined) for (const half of halves) yield* framesOf(half);
  else yield frame;
}

/**
 * Splits assignments into two messages, dependencies first, since tasks need them. Undefined if
 * that is not possible.
 */
function splitInHalf(message: DispatcherMessage): readonly DispatcherMessage[] | undefined {
  if (message.type !== "assignments") return undefined;
  const { tasks, dependencies = [] } = message;
  const count = dependencies.length + tasks.length;
  if (count < 2) return undefined;
  const middle = count >> 1;
  const middleTask = Math.max(0, middle - dependencies.length);
  const first = part(dependencies.slice(0, middle), tasks.slice(0, middleTask));
  const second = part(dependencies.slice(middle), tasks.slice(middleTask));
  return message.mode === "complete"
    ? [
        { ...message, ...first, more: true },
        { ...message, ...second },
      ]
    : [
        { ...message, ...first },
        {
          ...message,
          ...second,
          removedTaskIds: [],
          removedDependencies: undefined,
          memberStates: undefined,
        },
      ];
}

function part(
  dependencies: readonly Dependency[],
  tasks: readonly Task[],
): Pick<Assignments, "dependencies" | "tasks"> {
  return { tasks, dependencies: dependencies.length > 0 ? dependencies : undefined };
}

function frameIfItFits(message: DispatcherMessage): Uint8Array | undefined {
  if (message.type === "assignments" && isSurelyTooLarge(message)) return undefined;
  const cached = frames.get(message);
  if (cached !== undefined) return cached;
  try {
    const frame = encodeDispatcherMessage(message);
    if (Object.isFrozen(message)) frames.set(message, frame);
    return frame;
  } catch (error) {
    if (isSessionCodecError(error) && error.code === "too-large") return undefined;
    throw error;
  }
}

/** A quick check, since encoding many megabytes takes long. */
function isSurelyTooLarge({ tasks, dependencies = [] }: Assignments): boolean {
  if (tasks.length > TASKS_PER_FRAME_MAX || dependencies.length > DEPENDENCIES_PER_MESSAGE_MAX) {
    return true;
  }
  let characters = 0;
  for (const item of dependencies) {
    if (item.kind === "secret" || item.kind === "config") characters += item.spec.data.length;
    else if (item.kind === "site") characters += charactersOf(item);
  }
  return characters > FILE_CHARACTERS_PER_MESSAGE_MAX;
}

function charactersOf({ certificate, routes, proxies }: Site): number {
  const { chain = "", key = "" } = certificate ?? {};
  return routes.reduce(
    (sum, { htpasswd = "", lock, responseHeaders = {} }) =>
      sum + htpasswd.length + [lock?.allow, Object.entries(responseHeaders)].join().length,
    chain.length + key.length + (proxies?.subnets.join().length ?? 0),
  );
}
