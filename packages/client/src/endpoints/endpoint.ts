import type { Method, RequestOptions } from "../options.ts";

/** Marks a body as JSON of type `T`. At run time, it is only the string `"json"`. */
export type Json<T> = "json" & { readonly types?: [T] };

/** The declaration of an HTTP endpoint: one row of the endpoint table. */
export interface Endpoint {
  readonly method: Method;
  /** The path, with a colon before each parameter: `/stacks/:id`. */
  readonly path: string;
  /** One line for the HTTP reference. */
  readonly summary: string;
  /** The query parameters, each with its description. */
  readonly query?: Readonly<Record<string, string>>;
  /**
   * Rejects unknown query parameters, so that a misspelt option cannot cause an unintended change.
   * By default they are ignored, as in Docker.
   */
  readonly strict?: true;
  /** Served by a separate listener in `@waggle/node` instead of the Engine API's router. */
  readonly standalone?: true;
  /** The format of the request body. Default: no body. */
  readonly body?: "json" | "stream";
  /** The format of the response body. Default: no body. */
  readonly response?: "json" | "stream";
}

/** The parameter names in a path: `"id"` for `/stacks/:id/plan`. */
export type PathParameter<Path extends string> = Path extends `${string}:${infer Rest}`
  ? Rest extends `${infer Name}/${infer Tail}`
    ? Name | PathParameter<Tail>
    : Rest
  : never;

/** The values of an endpoint's path parameters. */
export type PathValues<E extends Endpoint> = Readonly<Record<PathParameter<E["path"]>, string>>;

/** The names of an endpoint's query parameters. */
export type QueryParameter<E> = E extends { readonly query: infer Query }
  ? keyof Query & string
  : never;

/** The values of an endpoint's query parameters. `undefined` values are not sent. */
export type QueryValues<E> = E extends { readonly query: infer Query }
  ? { readonly [Name in keyof Query]?: string | number | boolean | undefined }
  : never;

/** The type of an endpoint's JSON response, or `undefined` if it has none. */
export type ResponseBody<E> = E extends { readonly response: Json<infer T> } ? T : undefined;

/** The path parameters, query parameters and body that a request to an endpoint takes. */
export type EndpointInput<E extends Endpoint> = PathInput<E> & QueryInput<E> & BodyInput<E>;

type PathInput<E extends Endpoint> = E["path"] extends `${string}:${string}`
  ? { readonly params: PathValues<E> }
  : unknown;

type QueryInput<E> = E extends { readonly query: object }
  ? { readonly query?: QueryValues<E> | undefined }
  : unknown;

type BodyInput<E> = E extends { readonly body: "stream" }
  ? { readonly content: AsyncIterable<Uint8Array> }
  : E extends { readonly body: Json<infer T> }
    ? { readonly body: T }
    : unknown;

/** An endpoint's input, together with the options that every request takes. */
export type EndpointOptions<E extends Endpoint> = EndpointInput<E> &
  Pick<RequestOptions, "signal" | "timeoutMs" | "headers">;

/** Substitutes values for the parameters in an endpoint's path. */
export function formatPath<E extends Endpoint>(
  endpoint: E,
  params: PathValues<E>,
  encode: (value: string, name: string) => string = encodeParameter,
): string {
  return endpoint.path.replaceAll(/:(\w+)/g, (_match, name: PathParameter<E["path"]>) =>
    encode(params[name], name),
  );
}

/** Percent-encodes a path parameter. A digest keeps its colon, as in the API of a registry. */
function encodeParameter(value: string, name: string): string {
  return name === "digest" ? value : encodeURIComponent(value);
}

/** Builds the arguments for a client's `request` or `stream` method. */
export function requestTo<E extends Endpoint>(
  endpoint: E,
  options: EndpointOptions<E>,
): [method: Method, path: string, options: RequestOptions] {
  const { params = {}, ...rest } = options as RequestOptions & { readonly params?: object };
  return [endpoint.method, formatPath<Endpoint>(endpoint, params), rest];
}

/** Calls an endpoint for which the client has no public method. */
export function callEndpoint<E extends Endpoint>(
  client: { request(method: Method, path: string, options: RequestOptions): Promise<unknown> },
  endpoint: E,
  options: EndpointOptions<E>,
): Promise<ResponseBody<E>> {
  return client.request(...requestTo(endpoint, options)) as Promise<ResponseBody<E>>;
}
