/** A validator that follows Standard Schema, such as those of Zod, Valibot, ArkType and Yup. */
export interface Validator<Input = unknown, Output = Input> {
  readonly "~standard": {
    readonly version: 1;
    readonly vendor: string;
    readonly validate: (value: unknown) => Validation<Output> | Promise<Validation<Output>>;
    readonly types?: { readonly input: Input; readonly output: Output } | undefined;
  };
}

/** The result of a {@link Validator}. */
export type Validation<Output> =
  | { readonly value: Output; readonly issues?: undefined }
  | {
      readonly issues: readonly {
        readonly message: string;
        readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
      }[];
    };

/** Keys are compared as text, so `1` and `"1"` are the same key. */
export type IndexKey = string | number | boolean;

/**
 * Returns the keys under which a value is found: one, several or none. It may depend on nothing but
 * the value.
 */
export type Index<Value> = (value: Value) => IndexKey | readonly IndexKey[] | null | undefined;

/**
 * The definition of an object kind. `Input` is the type that transactions write, and `Value` is the
 * schema's output.
 */
export interface Kind<Input, Value, Name extends string> {
  /** Checks each written value. Its output is stored, and must be JSON data. */
  readonly schema: Validator<Input, Value>;
  /**
   * Secondary indexes by name. When you change what an index returns, give it a new name. Default:
   * none.
   */
  readonly indexes?: Readonly<Record<Name, Index<Value>>> | undefined;
  /** The indexes in which no two objects may have the same key. Default: none. */
  readonly unique?: readonly NoInfer<Name>[] | undefined;
  /**
   * The first function converts a value of format 1 to format 2, and so on. The result of the last
   * one goes through the schema. Both may depend on nothing but the stored value. Only append to
   * this list. Default: none, so new objects have format 1.
   */
  readonly migrations?: readonly ((earlier: never) => unknown)[] | undefined;
  /**
   * Converts a stored value back to an input of the schema. `patch` needs it if the schema does not
   * accept its own output, unless it is a plain object schema of Zod or Valibot. Older members need
   * it then to read a newer format. Default: the value itself.
   */
  toInput?(value: NoInfer<Value>): NoInfer<Input>;
  /**
   * Fields, as in `steps.note`, and unique indexes that were removed without a migration. The store
   * does not warn about them. Default: none.
   */
  readonly retired?: readonly string[] | undefined;
}

/** Returns its argument. It lets TypeScript infer the parameters and the names of the indexes. */
export function defineKind<Input, Value, Name extends string = never>(
  kind: Kind<Input, Value, Name>,
): Kind<Input, Value, Name> {
  return kind;
}

/** The kinds of a store, by name. */
export type Kinds = Readonly<
  Record<
    string,
    Omit<Kind<unknown, unknown, string>, "indexes"> & {
      readonly indexes?: Readonly<Record<string, Index<never>>> | undefined;
    }
  >
>;

/** The input type that transactions write for a kind. */
export type InputOf<K extends Kinds, N extends keyof K> = NonNullable<
  K[N]["schema"]["~standard"]["types"]
>["input"];

/** The value in objects of a kind. */
export type ValueOf<K extends Kinds, N extends keyof K> = NonNullable<
  K[N]["schema"]["~standard"]["types"]
>["output"];

/**
 * The fields that `patch` takes for a kind: inputs of its schema. A field that only the output has
 * can be cleared with `undefined`.
 */
export type PatchOf<K extends Kinds, N extends keyof K> =
  unknown extends InputOf<K, N>
    ? Readonly<Record<string, unknown>>
    : InputOf<K, N> extends readonly unknown[] | string | number | boolean
      ? never
      : Partial<NonNullable<InputOf<K, N>>> &
          Partial<Record<Exclude<keyof ValueOf<K, N>, keyof InputOf<K, N>>, undefined>>;

/** The names of the indexes of a kind. */
export type IndexOf<K extends Kinds, N extends keyof K> = keyof NonNullable<K[N]["indexes"]> &
  string;

/** An object of a store. It is deeply frozen. */
export interface StoredObject<Value = unknown, Name extends string = string> {
  readonly kind: Name;
  readonly id: string;
  /**
   * Log index of the transaction that last wrote the object. Inside of that transaction it is -1.
   */
  readonly version: number;
  /** Unix milliseconds, by the clock of the member that wrote it. */
  readonly createdAtMs: number;
  /** Like `createdAtMs`. It never decreases. */
  readonly updatedAtMs: number;
  /**
   * The format in which the value is stored. `value` is migrated from an earlier one; see
   * {@link Kind.migrations}.
   */
  readonly format: number;
  /** The id of the lease that the object belongs to. */
  readonly lease?: number;
  /**
   * @throws StoreError `unreadable` if a migration fails, or if this program cannot read a newer
   *   format.
   */
  readonly value: Value;
}

/** An object of one of the kinds `N`. */
export type ObjectOf<K extends Kinds, N extends keyof K & string> = {
  [Name in N]: StoredObject<ValueOf<K, Name>, Name>;
}[N];
