import type { TaskSpecJson } from "@waggle/client";
import type { Source } from "./translation.ts";

/**
 * Collects the images and folders that a stack needs. Specs contain placeholders until the final
 * references are known.
 */
export class SourcePlaceholders {
  readonly #byPlaceholder = new Map<string, Source>();

  get all(): Source[] {
    return [...this.#byPlaceholder.values()];
  }

  /** Returns the placeholder, which is the same for equal sources. */
  add(source: Source): string {
    const placeholder = JSON.stringify({ ...source, name: undefined, aliases: undefined });
    const known = this.#byPlaceholder.get(placeholder);
    this.#byPlaceholder.set(placeholder, known === undefined ? source : merged(known, source));
    return placeholder;
  }

  /** Replaces the placeholders of a task. */
  complete(task: TaskSpecJson, references: ReadonlyMap<Source, string>): TaskSpecJson {
    const resolve = (text: string): string => {
      const source = this.#byPlaceholder.get(text);
      if (source === undefined) return text;
      const reference = references.get(source);
      if (reference !== undefined) return reference;
      throw new TypeError(`the ${source.kind} of ${source.name} has no reference`);
    };
    const { Image, Bundle, Mounts } = task.ContainerSpec;
    return {
      ...task,
      ContainerSpec: {
        ...task.ContainerSpec,
        Image: resolve(Image),
        Bundle: Bundle && resolve(Bundle),
        Mounts: Mounts?.map((mount) => ({
          ...mount,
          Source: mount.Source && resolve(mount.Source),
        })),
      },
    };
  }
}

/** Merges two equal sources. A build that several services share has the aliases of all. */
function merged(first: Source, second: Source): Source {
  if (first.kind !== "build" || second.kind !== "build") return first;
  return { ...first, aliases: [...(first.aliases ?? []), ...(second.aliases ?? [])] };
}
