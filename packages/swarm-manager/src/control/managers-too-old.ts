import { hostnameOf, STATE_VERSION, understoodVersion } from "@waggle/swarm-state";
import type { ObjectKind, ServiceSpec, StoreErrorOptions, View } from "@waggle/swarm-state";
import { checkParameters } from "../requests.ts";
import { type ControlWrite, WRITE_METHODS } from "./control-methods.ts";
import type { ControlError } from "../errors.ts";
import { precondition } from "../errors.ts";
import { withValidTemplates } from "./validate/templates.ts";

type NewContent = NonNullable<StoreErrorOptions["newContent"]>;

/** Names for users where the path alone would be unclear. */
const PLAIN_NAMES: Readonly<Record<string, string>> = {
  "spec.mode.global": "global mode",
  "spec.mode.global-job": "global-job mode",
  "spec.mode.replicated-job": "replicated-job mode",
};

/**
 * The error for content that some managers do not understand. It names the content and those managers. `versions` has
 * the state version of each manager by node id; by default, the versions that the leader stored.
 */
export function managersTooOld(
  view: View,
  content: NewContent,
  versions?: ReadonlyMap<string, number>,
): ControlError {
  const names: string[] = [];
  for (const node of view.list("node")) {
    if (node.manager === undefined) continue;
    const { stateVersion = 1 } = node.manager;
    if ((versions?.get(node.id) ?? stateVersion) >= content.stateVersion) continue;
    names.push(hostnameOf(node) || node.id);
  }
  const pending =
    names.length === 0
      ? "The last one was updated just now. Nothing was changed. Try again in a few seconds."
      : `Not updated yet: ${names.join(", ")}. Nothing was changed. Update them and try again.`;
  return precondition(`${nameOf(content)} need a newer release on every manager. ${pending}`);
}

/** A plural, e.g. `networks` or `services with health check`. */
function nameOf({ kind, path }: NewContent): string {
  if (path === "") return kind === "revision" ? "stacks" : `${kind}s`;
  const field = path.slice(path.lastIndexOf(".") + 1);
  const words = field.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
  return `${kind}s with ${PLAIN_NAMES[path] ?? words}`;
}

/**
 * The part of a write that a leader of an earlier release does not understand. Such a leader ignores new fields, so the
 * write must not be sent to it. @throws ControlError `invalid-argument` for a malformed request.
 */
export function contentTooNew(
  view: View,
  name: ControlWrite,
  request: unknown,
): NewContent | undefined {
  const understood = understoodVersion(view);
  if (understood >= STATE_VERSION) return undefined;
  const { since = 1, request: schema } = WRITE_METHODS[name];
  checkParameters(schema, name, request);
  const stored = asStored(view, name, request);
  const content = since > 1 ? { stateVersion: since, path: "" } : schema.newest?.(stored as never);
  if (content === undefined || content.stateVersion <= understood) return undefined;
  return { kind: kindOf(name), ...content };
}

/** The leader lists the templates of a service. An earlier one would store them as text. */
function asStored(view: View, name: ControlWrite, request: unknown): unknown {
  if (name !== "createService" && name !== "updateService") return request;
  const write = request as { id?: string; spec: ServiceSpec; rollback?: boolean };
  if (write.rollback === true) return request;
  const before = view.get("service", write.id ?? "")?.spec;
  return { ...write, spec: withValidTemplates(write.spec, before) };
}

/** The name of every write ends with the kind of object, e.g. `createNetwork`. */
function kindOf(name: ControlWrite): ObjectKind {
  return name.replace(/^[a-z]+/, "").toLowerCase() as ObjectKind;
}
