import { isStoreError, StoreError } from "../../core/errors.ts";
import type { NewContent } from "../../helpers/schema/schema.ts";
import type { ObjectKind } from "../objects/object.ts";

/** The {@link StoreError} with the code `managers-too-old`. */
export class ManagersTooOldError extends StoreError {
  /** The kind of object, and the part of it that some managers do not understand. */
  readonly newContent: NewContent & { readonly kind: ObjectKind };

  constructor(message: string, newContent: ManagersTooOldError["newContent"]) {
    super("managers-too-old", message);
    this.newContent = newContent;
  }
}

/** Whether `error` is a {@link ManagersTooOldError}. Works across copies of this package. */
export function isManagersTooOldError(error: unknown): error is ManagersTooOldError {
  return isStoreError(error) && "newContent" in error;
}
