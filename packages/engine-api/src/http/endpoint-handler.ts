// Derives the types of a handler from its row in the endpoint table.
import type {
  Endpoint,
  Endpoints,
  PathValues,
  QueryParameter,
  ResponseBody,
} from "@waggle/client/internal/endpoints";
import type { EmptyReply, Exchange, HandledReply, JsonReply, ListReply } from "./exchange.ts";
import type { Query } from "./query.ts";

/** A request that has only the path and query parameters that its endpoint declares. */
export interface EndpointExchange<E extends Endpoint> extends Exchange {
  readonly params: PathValues<E>;
  readonly query: Query<QueryParameter<E>>;
}

type EndpointReply<E> = E extends { readonly response: "stream" }
  ? HandledReply
  : E extends { readonly response: "json" }
    ? ReplyWith<ResponseBody<E>>
    : EmptyReply;

type ReplyWith<Body> = [Body] extends [readonly (infer Item)[]]
  ? JsonReply<readonly Item[]> | ListReply<Item>
  : JsonReply<Body>;

export type EndpointHandler<E extends Endpoint> = (
  exchange: EndpointExchange<E>,
) => EndpointReply<E> | Promise<EndpointReply<E>>;

/** The argument of the handler for the endpoint with this name. */
export type ExchangeFor<Name extends keyof Endpoints> = EndpointExchange<Endpoints[Name]>;

/** The result of the handler for the endpoint with this name. */
export type ReplyFor<Name extends keyof Endpoints> = EndpointReply<Endpoints[Name]>;
