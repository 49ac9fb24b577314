import type { StackSpecJson } from "@waggle/engine-api";
import type { Notice } from "../errors.ts";
import type { Build } from "../model/build.ts";

/** Something that must reach the nodes before a stack can run. `name` is that of its first user, such as `shop_api`. */
export type Source =
  | {
      readonly kind: "build";
      readonly name: string;
      readonly build: Build;
      /** The name that the file gives to the result. */
      readonly image?: string | undefined;
      readonly platform?: string | undefined;
    }
  | {
      readonly kind: "image";
      readonly name: string;
      readonly image: string;
      readonly platform?: string | undefined;
      readonly pullPolicy?: string | undefined;
    }
  | { readonly kind: "folder"; readonly name: string; readonly path: string };

/** A project as a stack, except for the final names of its images and folders. */
export interface Translation {
  /** What a stack does differently from Compose. The notices of the project itself are not repeated. */
  readonly notices: readonly Notice[];
  /** Equal sources are listed once. */
  readonly sources: readonly Source[];
  /**
   * Completes the stack.
   * @param references - For each source: the name of its image, or the digest of a folder's bundle.
   * @throws TypeError if a source has no reference.
   */
  readonly toSpec: (references: ReadonlyMap<Source, string>) => StackSpecJson;
}
