import { type Volume, volumeNamed } from "@waggle/swarm-state";
import { isStackPattern, mountedKey, operationOf } from "@waggle/swarm-state/internal";
import { deepEqual } from "../../../internal/deep-equal.ts";
import { copiesOf } from "../../../planner/volumes/copies.ts";
import { VolumePins } from "../../../planner/volumes/pins.ts";
import { volumeOfAside } from "../../../rules/set-aside-volumes.ts";
import type { Rule } from "./field-rules.ts";
import { owns, ownsStack, type AccessScope, whyForeignName } from "../../../rules/ownership.ts";

/**
 * Matches the allowed volume names. A slot cannot change which stack has the name, if no `_`
 * follows it. Other templates could give any name.
 */
const VOLUME_NAME = /^([\w.-]+)(?:(\{\{ *\.Task\.Slot *\}\})([a-zA-Z\d.-]*))?$/;

/** The rule for volume names. Engines identify a volume only by its name. */
export const volumeName: Rule<string> = (source, scope) => {
  if (source === "") return undefined;
  const [, start, slot, end = ""] = VOLUME_NAME.exec(source) ?? [];
  if (start === undefined) {
    return "a template other than {{.Task.Slot}} at the end of a volume's name";
  }
  const why = whyForeignName(scope, source);
  if (why !== undefined) return `the volume ${source}, which ${why}`;
  const names = slot === undefined ? [source] : [source, ...namesWithSlot(scope, start, end)];
  const users = [...scope.view.listBy("service", "volume", source)].map(({ spec }) => spec);
  // An administrator may have given the stack a volume of another owner.
  const isInStack = users.some((spec) => owns(scope.caller, spec));
  if (!isInStack && users[0] !== undefined) {
    return `the volume ${source}, which service ${users[0].name} uses`;
  }
  for (const name of names) {
    const reason =
      whyMounted(scope, name) ?? (isInStack ? undefined : whyOwnedByOthers(scope, name));
    if (reason !== undefined) return `the volume ${name}, which ${reason}`;
    // Data that were set aside have neither a label nor a pin, so their name tells the owner.
    const original = isInStack ? undefined : volumeOfAside(name);
    const refused = original && volumeName(original, scope);
    if (refused !== undefined) return `the earlier data of ${refused}`;
  }
  return undefined;
};

/** The existing volumes that a name with a slot can mean. */
function namesWithSlot({ view }: AccessScope, start: string, end: string): Set<string> {
  const names = new Set<string>();
  const add = ({ name }: { readonly name: string }): void => {
    if (!name.startsWith(start) || !name.endsWith(end)) return;
    if (/^[\da-z]+$/.test(name.slice(start.length, name.length - end.length))) names.add(name);
  };
  for (const volume of view.list("volume")) add(volume);
  for (const { description } of view.list("node")) description?.engine.volumes?.items.forEach(add);
  return names;
}

/**
 * Why existing mounts forbid using the volume. An Engine keeps the options of a volume, so a mount
 * without options gets them too.
 */
function whyMounted({ view }: AccessScope, name: string): string | undefined {
  const isMounted =
    view.countBy("service", "volume", mountedKey(name)) > 0 ||
    copiesOf(view, name).some((copy) => copy.isMounted);
  return isMounted ? "has a driver or options" : undefined;
}

/**
 * Why the volume belongs to someone else. The owner outlives its stack: in the pin, and in a label
 * of the volume.
 */
function whyOwnedByOthers({ view, caller }: AccessScope, name: string): string | undefined {
  const pinned = volumeNamed(view, name)?.owner;
  const owners = pinned === undefined ? copiesOf(view, name).map(({ stack }) => stack) : [pinned];
  const other = owners.find((owner) => owner !== undefined && !ownsStack(caller, owner));
  if (other === undefined) return undefined;
  return `belongs to ${other === "" ? "a service outside of stacks" : `stack ${other}`}`;
}

/**
 * Whether a deployment of the user may write this pin: it gives a volume of the stack its node, its
 * owner or its first data.
 */
export function isOwnPin(scope: AccessScope, before: Volume | undefined, after: Volume): boolean {
  if (whyForeignName(scope, after.replica?.service ?? after.name) !== undefined) return false;
  if (after.move !== undefined && before?.move === undefined) {
    return isFirstImport(scope, after) || isOwnRestore(scope, after);
  }
  if (before === undefined) return true;
  if (before.owner !== undefined && !ownsStack(scope.caller, before.owner)) return false;
  if (deepEqual({ ...before, owner: after.owner }, after)) return true;
  return after.move === undefined && !new VolumePins(scope.view).locationOf(before.name).isPinned;
}

/** Whether the move imports a volume that the user may mount, and of which no node has data. */
function isFirstImport(scope: AccessScope, volume: Volume): boolean {
  const { name, move } = volume;
  if (operationOf(volume)?.type !== "import" || move?.replaces === true) return false;
  const { isCreated } = new VolumePins(scope.view).locationOf(name);
  const isNew = !isCreated && copiesOf(scope.view, name).length === 0;
  return isNew && volumeName(name, scope) === undefined;
}

/**
 * Whether the move is a restore between volumes that the user may mount. It sets the replaced data
 * aside, so nothing is lost.
 */
function isOwnRestore(scope: AccessScope, volume: Volume): boolean {
  const operation = operationOf(volume);
  if (operation?.type !== "restore") return false;
  return [volume.name, operation.source.name].every(
    (name) => volumeName(name, scope) === undefined,
  );
}

/**
 * Whether the user may delete the volume. Stacks that match a pattern come and go, and take their
 * data along. Those that the user has by name keep it.
 */
export function mayDeleteVolume({ view, caller }: AccessScope, name: string): boolean {
  const scope = { view, caller: { ...caller, stacks: caller.stacks.filter(isStackPattern) } };
  return volumeName(name, scope) === undefined && whyOwnedByOthers(scope, name) === undefined;
}
