import type { SwarmObject, View } from "@waggle/swarm-state";
import type { CoreReads } from "../api.ts";
import type { ReadMethods } from "../method.ts";
import { withIdPrefix } from "./read-list.ts";
import { nameOf } from "./select-objects.ts";

export const findReads: ReadMethods<Pick<CoreReads, "findIds">> = {
  findIds: (view, { kind, text }) => {
    if (text === "") return [];
    if (view.get(kind, text) !== undefined) return [text];
    const named = Array.from(candidates(view, kind, text))
      .filter((object) => nameOf(object) === text)
      .map(({ id }) => id);
    if (named.length > 0) return named;
    const [prefixed = []] = withIdPrefix(view, kind, [text])?.lists("") ?? [];
    return Array.from(prefixed, ({ id }) => id);
  },
};

/** Objects that may have this name. The index of names ignores case. */
function candidates(view: View, kind: SwarmObject["kind"], name: string): Iterable<SwarmObject> {
  if (kind !== "task") return view.listNamed(kind, name);
  const task = view.get("task", name.slice(name.lastIndexOf(".") + 1));
  return task === undefined ? [] : [task];
}
