/** Keys that start with `x-` are kept with any value. */
export type Extensible = Readonly<Record<`x-${string}`, unknown>>;

/** Values by name. */
export type Named<T> = Readonly<Record<string, T>>;

/** A number of bytes in decimal digits, such as `"1048576"`. `"-1"` means no limit. */
export type Bytes = string;

/** A duration in Go's format, such as `"1m30s"` or `"500ms"`. `parseDuration` reads it. */
export type Duration = string;

/** A limit of a process. A number is both the soft and the hard limit. */
export type Ulimit = number | (Extensible & { readonly soft?: number; readonly hard?: number });

/** The use of a config or secret. */
export interface FileReference extends Extensible {
  readonly source?: string;
  readonly target?: string;
  readonly uid?: string;
  readonly gid?: string;
  /** Octal, such as `"0440"`. */
  readonly mode?: string;
}

/** A request for devices such as graphics cards. */
export interface DeviceRequest extends Extensible {
  readonly capabilities?: readonly string[];
  readonly driver?: string;
  /** -1 means all. */
  readonly count?: number;
  readonly device_ids?: readonly string[];
  readonly options?: Named<string>;
}

/** A container lifecycle hook. */
export interface Hook extends Extensible {
  readonly command?: readonly string[] | null;
  readonly image?: string;
  readonly user?: string;
  readonly privileged?: boolean;
  readonly working_dir?: string;
  readonly environment?: Named<string | null>;
  readonly per_replica?: boolean;
}
