import { sleep } from "./clock.ts";
import type { Connection } from "./connection.ts";
import { ClientError } from "./errors.ts";
import type { RequestOptions } from "./options.ts";
import type { MetaJson } from "./types/common.ts";

const ATTEMPTS = 10;
/** Multiplied by the number of the attempt. */
const RETRY_DELAY_MS = 20;

/**
 * Returns the whole new spec of an object. If others change the object before the spec is written,
 * the function is called again with their result.
 */
export type Change<T extends { readonly Spec: unknown }, Spec = T["Spec"]> = (
  spec: T["Spec"],
  object: T,
) => Spec | Promise<Spec>;

/**
 * Reads an object, changes its spec and writes it. Resolves to the object's id and the node's
 * response.
 */
export async function update<T extends MetaJson & { readonly Spec: unknown }>(
  http: Connection,
  pathTo: (id?: string) => string,
  change: Change<T, unknown>,
  options: RequestOptions = {},
): Promise<{ readonly id: string; readonly answer: unknown }> {
  const { signal, timeoutMs } = options;
  // Later attempts use the id: the name may belong to another object by then.
  let id: string | undefined;
  for (let attempt = 1; ; attempt++) {
    const object = await http.json<T>("GET", pathTo(id), { signal, timeoutMs });
    id = object.ID;
    const body = await change(object.Spec, object);
    const query = { ...options.query, version: object.Version.Index };
    try {
      return {
        id,
        answer: await http.request("POST", `${pathTo(id)}/update`, { ...options, query, body }),
      };
    } catch (error) {
      if (!(error instanceof ClientError) || error.code !== "conflict" || attempt === ATTEMPTS) {
        throw error;
      }
    }
    await sleep(http.clock, attempt * RETRY_DELAY_MS, signal);
  }
}
