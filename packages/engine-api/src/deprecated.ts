import * as internal from "./internal.ts";

/** @deprecated Only the dashboard of `@waggle/node` needs it. */
export const hasStack: typeof internal.hasStack = internal.hasStack;

/** @deprecated Only the dashboard of `@waggle/node` needs it. */
export const publicError: typeof internal.publicError = internal.publicError;

/** @deprecated Only the dashboard of `@waggle/node` needs it. */
export const withoutCause: typeof internal.withoutCause = internal.withoutCause;
