import { optional, record } from "../../helpers/schema/composites.ts";
import { flag, oneOf } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { count, labels, type Labels, longText, longTexts, shortText } from "./fields.ts";

/** Volume label: `true` makes the node create the subpath as a folder if it is missing. */
export const CREATE_SUBPATH_LABEL = "waggle.create-subpath";

/** Storage that is mounted at `target` in the container. */
export interface Mount {
  readonly type: "bind" | "volume" | "tmpfs" | "image" | "bundle";
  /**
   * For `bind` a path on the node, for `volume` its name (empty for an anonymous volume), for
   * `image` the image, for `bundle` its digest. A bundle is always read-only.
   */
  readonly source: string;
  readonly target: string;
  readonly readOnly: boolean;
  readonly bind?:
    | {
        readonly propagation?: string | undefined;
        readonly nonRecursive?: boolean | undefined;
        readonly createMountpoint?: boolean | undefined;
        readonly readOnlyNonRecursive?: boolean | undefined;
        readonly readOnlyForceRecursive?: boolean | undefined;
      }
    | undefined;
  readonly volume?:
    | {
        /** Do not copy the image's files at `target` into a new volume. */
        readonly noCopy?: boolean | undefined;
        readonly labels?: Labels | undefined;
        readonly subpath?: string | undefined;
        readonly driver?: { readonly name: string; readonly options: Labels } | undefined;
      }
    | undefined;
  readonly tmpfs?:
    | {
        readonly sizeBytes?: number | undefined;
        /** Permission bits, e.g. 0o1777. */
        readonly mode?: number | undefined;
        /** Further options of `mount`, e.g. `exec` or `uid=1000`. */
        readonly options?: readonly string[] | undefined;
      }
    | undefined;
}

export const mountSchema: Schema<Mount> = record<Mount>({
  type: oneOf(["bind", "volume", "tmpfs", "image", "bundle"]),
  source: longText,
  target: longText,
  readOnly: flag,
  bind: optional(
    record<NonNullable<Mount["bind"]>>({
      propagation: optional(shortText),
      nonRecursive: optional(flag),
      createMountpoint: optional(flag),
      readOnlyNonRecursive: optional(flag),
      readOnlyForceRecursive: optional(flag),
    }),
  ),
  volume: optional(
    record<NonNullable<Mount["volume"]>>({
      noCopy: optional(flag),
      labels: optional(labels),
      subpath: optional(longText),
      driver: optional(
        record<NonNullable<NonNullable<Mount["volume"]>["driver"]>>({
          name: shortText,
          options: labels,
        }),
      ),
    }),
  ),
  tmpfs: optional(
    record<NonNullable<Mount["tmpfs"]>>({
      sizeBytes: optional(count),
      mode: optional(count),
      options: optional(longTexts),
    }),
  ),
});
