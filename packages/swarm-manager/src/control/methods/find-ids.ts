import type { CoreReads } from "../api.ts";
import type { ReadMethods } from "../method.ts";
import { withIdPrefix } from "./read-list.ts";
import { nameOf } from "./select-objects.ts";

export const findReads: ReadMethods<Pick<CoreReads, "findIds">> = {
  findIds: (view, { kind, text }) => {
    if (text === "") return [];
    if (view.get(kind, text) !== undefined) return [text];
    // The index of names ignores case.
    const named = [...view.listNamed(kind, text)]
      .filter((object) => nameOf(object) === text)
      .map(({ id }) => id);
    if (named.length > 0) return named;
    const [prefixed = []] = withIdPrefix(view, kind, [text])?.lists("") ?? [];
    return Array.from(prefixed, ({ id }) => id);
  },
};
