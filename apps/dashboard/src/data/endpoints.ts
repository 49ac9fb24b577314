// Builds typed requests from the endpoint tables. Docker's endpoints are requested by their paths.
import {
  type Endpoint,
  type EndpointOptions,
  requestTo,
  type ResponseBody,
} from "@waggle/client/internal/endpoints";
import { post } from "./request.ts";

/** A URL that carries the type of its JSON response, for the compiler only. */
export type JsonUrl<T> = string & { readonly response?: T };

/** Returns the URL of an endpoint that the dashboard server handles itself. */
export function pageUrl<E extends Endpoint>(
  endpoint: E,
  input: EndpointOptions<E>,
): JsonUrl<ResponseBody<E>> {
  const [, path, { query = {} }] = requestTo(endpoint, input);
  const given = Object.entries(query).filter(([, value]) => value !== undefined);
  const search = new URLSearchParams(given.map(([name, value]) => [name, String(value)]));
  return given.length === 0 ? path : `${path}?${search.toString()}`;
}

/** Returns the URL of an Engine API endpoint, which must be in the server's allowlist. */
export function apiUrl<E extends Endpoint>(
  endpoint: E,
  input: EndpointOptions<E>,
): JsonUrl<ResponseBody<E>> {
  return `/api${pageUrl(endpoint, input)}`;
}

/** Posts to an Engine API endpoint and returns its JSON response. @throws RequestError */
export async function postTo<E extends Endpoint & { method: "POST"; response: "json" }>(
  endpoint: E,
  input: EndpointOptions<E>,
): Promise<ResponseBody<E>> {
  const { body } = input as { readonly body?: object };
  const response = await post(apiUrl(endpoint, input), body);
  return (await response.json()) as ResponseBody<E>;
}
