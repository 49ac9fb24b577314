import type ts from "typescript";

/** `out`: users get the value from the package. `in`: users pass it to the package. */
export type Direction = "out" | "in";

/** Something that no longer works for code that was written for the old type. */
export interface Break {
  /** The position in the type, such as `.limits` or `, result.index`. */
  readonly at: string;
  readonly what: string;
}

/** A position where a value is passed in or out. */
export interface Place {
  readonly type: ts.Type;
  readonly isOptional: boolean;
}

/**
 * Finds what code for the old type loses with the new one. TypeScript's own assignability test
 * would miss removed options, and methods that accept less.
 */
export type TypeComparison = (former: Place, now: Place, direction: Direction) => readonly Break[];
