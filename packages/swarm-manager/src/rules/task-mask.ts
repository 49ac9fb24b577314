// Masks secret values in what a task has written. Only managers know them all: a node cannot tell
// a stored variable from any other text in a spec.
import type { Task, TaskStatus, View } from "@waggle/swarm-state";
import {
  createMask,
  decodeUtf8,
  type Mask,
  type NamedValue,
  namedVariables,
  routesOf,
  STACK_LABEL,
} from "@waggle/swarm-state/internal";
import { findVariables } from "./variables.ts";

/** Most statuses have only a word such as `started`, which quotes nothing. */
const WORD_CHARS_MAX = 10;

/** The mask for the task's stored variables, secrets, registry login and route passwords. */
export function maskOf(view: View, { serviceId, service, spec: { container } }: Task): Mask {
  const stack = service.labels[STACK_LABEL] ?? "";
  const stored = findVariables(view, stack)?.items ?? [];
  const routes = routesOf(view.get("service", serviceId) ?? {});
  const secrets = [...(container.secrets ?? []), ...routes.flatMap((each) => each.password ?? [])];
  const values: NamedValue[] = [
    ...stored.map(({ name, value }) => ({ name, value, kind: "stored" }) as const),
    ...secrets.map(({ id, name }) => secret(name, textOf(view.get("secret", id)?.spec.data))),
    ...passwordsOf(container.registryAuth).map((value) => secret("the registry login", value)),
    ...namedVariables(container.env),
  ];
  return createMask(values, [container.image, service.name, ...routes.map(({ host }) => host)]);
}

/** Returns a function that masks the texts of reported statuses, for one transaction. */
export function createStatusMasker(view: View): (task: Task, status: TaskStatus) => TaskStatus {
  const masks = new Map<string, Mask>();
  return (task, status) => {
    const { message, error, localRestarts } = status;
    if (error === "" && localRestarts === undefined && message.length <= WORD_CHARS_MAX) {
      return status;
    }
    const key = `${task.serviceId} ${task.specVersion}`;
    const mask = masks.getOrInsertComputed(key, () => maskOf(view, task));
    return {
      ...status,
      message: mask(message),
      error: mask(error),
      ...(localRestarts && {
        localRestarts: { ...localRestarts, error: mask(localRestarts.error) },
      }),
    };
  };
}

function secret(name: string, value: string): NamedValue {
  return { name, value, kind: "secret" };
}

/** Decodes Base64 of either alphabet. Empty unless the content is text. */
function textOf(base64 = ""): string {
  try {
    const alphabet = /[-_]/.test(base64) ? "base64url" : "base64";
    return decodeUtf8(Uint8Array.fromBase64(base64, { alphabet })) ?? "";
  } catch {
    return "";
  }
}

/** The secret parts of a value of `X-Registry-Auth`. */
function passwordsOf(registryAuth: string | undefined): string[] {
  try {
    const login = JSON.parse(textOf(registryAuth)) as object;
    return Object.entries(login).flatMap(([key, value]: [string, unknown]) =>
      /password|token|auth/i.test(key) && typeof value === "string" ? value : [],
    );
  } catch {
    return [];
  }
}
