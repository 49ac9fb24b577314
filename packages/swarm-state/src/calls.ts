/**
 * RPC between nodes. One table of method names, requests and responses yields a typed client and a
 * typed server. Both check what they receive.
 * @packageDocumentation
 */
import { dropPromise, messageOf } from "./helpers/values.ts";
import type { Schema } from "./helpers/schema/schema.ts";

/**
 * Checks a received value. A `Schema` keeps unknown fields, so they can be passed on. Parsers such
 * as Zod's also fit.
 */
export type Check<T> = Schema<T> | { parse(value: unknown): T };

/**
 * The schemas of one RPC method. Without `request`, it has no parameters. Without `answer`, its
 * response is not validated and has the type `unknown`.
 */
export interface Call {
  readonly request?: Check<unknown>;
  readonly answer?: Check<unknown>;
}

/** The calls of a protocol, by the names that are sent. */
export type CallTable<T> = { readonly [M in keyof T]: Call };

export type RequestOf<C> = C extends { readonly request: Check<infer T> } ? T : null;
export type AnswerOf<C> = C extends { readonly answer: Check<infer T> } ? T : unknown;

/** One method per call. `O` is the type of the options that `send` takes. */
export type Client<T, O = never> = {
  readonly [M in keyof T]: (request: RequestOf<T[M]>, options?: O) => Promise<AnswerOf<T[M]>>;
};

/** One handler per call. */
export type Handlers<T> = {
  readonly [M in keyof T]: (request: RequestOf<T[M]>) => AnswerOf<T[M]> | Promise<AnswerOf<T[M]>>;
};

/** Handles a call as it arrives. */
export type Server = (method: string, params: unknown) => Promise<unknown>;

/**
 * The class of the errors for unknown calls (`unimplemented`) and invalid requests
 * (`invalid-argument`).
 */
export type Refusal = new (
  code: "unimplemented" | "invalid-argument",
  message: string,
  options?: { readonly cause?: unknown },
) => Error;

/**
 * Creates a client. A method calls `send` immediately, so calls keep their order. It rejects with
 * `invalid(…)` for an invalid response.
 */
export function createClient<T extends CallTable<T>, O = never>(
  table: T,
  send: (method: keyof T & string, params: unknown, options?: O) => Promise<unknown>,
  invalid: (message: string, options: { readonly cause: unknown }) => Error,
): Client<T, O> {
  const client: Record<string, unknown> = {};
  for (const [method, { answer }] of Object.entries<Call>(table)) {
    client[method] = async (request: unknown, options?: O) => {
      const received = await send(method as keyof T & string, request, options);
      try {
        return answer === undefined ? received : applyCheck(answer, received, method);
      } catch (cause) {
        throw invalid(`the answer to ${method} is invalid: ${messageOf(cause)}`, { cause });
      }
    };
  }
  return client as Client<T, O>;
}

/**
 * Creates a server. It checks name and request, and calls the handler immediately, so calls keep
 * their order.
 */
export function createServer<T extends CallTable<T>>(
  table: T,
  handlers: Handlers<T>,
  Refused: Refusal,
): Server {
  const known = handlers as Partial<Record<string, (request: unknown) => unknown>>;
  return async (method, params) => {
    if (!Object.hasOwn(table, method) || known[method] === undefined) {
      throw new Refused("unimplemented", `no such call: ${method.slice(0, 64)}`);
    }
    const check = table[method as keyof T].request;
    let request: unknown = null;
    try {
      if (check !== undefined) request = applyCheck(check, params, method);
    } catch (cause) {
      throw new Refused("invalid-argument", messageOf(cause), { cause });
    }
    return await known[method](request);
  };
}

function applyCheck(check: Check<unknown>, value: unknown, path: string): unknown {
  if ("parse" in check) return check.parse(value);
  // An async check would accept the value before validating it.
  const schema: { check(value: unknown, path: string): unknown } = check;
  if (dropPromise(schema.check(value, path))) throw new TypeError("check() must be synchronous");
  return value;
}
