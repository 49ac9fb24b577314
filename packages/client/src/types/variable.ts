/** A stored variable of a stack, without its value. */
export interface VariableJson {
  readonly Name: string;
  /** Whether its value is the empty text. */
  readonly Empty: boolean;
  /** When it got its value. */
  readonly UpdatedAt: string;
}

/** Changes some variables of a stack. The others stay. */
export interface VariableUpdateJson {
  readonly Set?: readonly { readonly Name: string; readonly Value: string }[] | undefined;
  /** Names that the stack lacks are ignored. */
  readonly Remove?: readonly string[] | undefined;
}
