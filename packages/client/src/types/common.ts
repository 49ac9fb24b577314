// The types in this folder describe the JSON of the API. As in Docker, durations are nanoseconds,
// times are RFC 3339, and responses omit most fields that are zero.

/** An object whose fields may all be missing. */
export type Optional<T> = { readonly [K in keyof T]?: T[K] | undefined };

/** Labels and options. */
export type TextMap = Readonly<Record<string, string>>;

/** The common fields of stored objects. */
export interface MetaJson {
  readonly ID: string;
  /** An update names the version that it read, and is refused if the object has changed since. */
  readonly Version: { readonly Index: number };
  readonly CreatedAt: string;
  readonly UpdatedAt: string;
}

/** A driver of logs, volumes or networks. */
export type DriverJson = Optional<{ Name: string; Options: TextMap }>;

/** The root certificate, and the issuer of node certificates. */
export type TlsInfoJson = Optional<{
  TrustRoot: string;
  CertIssuerSubject: string;
  CertIssuerPublicKey: string;
}>;

/** A resource such as GPUs: a number of units, or one unit with its name. */
export type GenericResourceJson = Optional<{
  DiscreteResourceSpec: { readonly Kind: string; readonly Value: number };
  NamedResourceSpec: { readonly Kind: string; readonly Value: string };
}>;

/** Whether a node gets tasks: `pause` keeps the current ones, `drain` moves them to other nodes. */
export type AvailabilityJson = "active" | "pause" | "drain";
