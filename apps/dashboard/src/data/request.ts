import { signal } from "@preact/signals";
import type { ClientErrorReason } from "@waggle/client";
import { token } from "../router.ts";

/**
 * `connecting`: the page has no data yet. `lost`: its data is outdated. `paused`: the tab is
 * hidden. `refused`: the token is missing or outdated.
 */
export type ConnectionState = "connecting" | "live" | "lost" | "paused" | "refused";

export const connection = signal<ConnectionState>("connecting");

/** The manager responded with an error. */
export class RequestError extends Error {
  readonly status: number;
  readonly reason: ClientErrorReason | undefined;

  constructor(status: number, message: string, reason?: ClientErrorReason) {
    super(message);
    this.status = status;
    this.reason = reason;
  }
}

/** Sends a request with the token. @throws RequestError */
export async function sendWithToken(path: string, init: RequestInit): Promise<Response> {
  const response = await fetch(path, {
    ...init,
    headers: { Authorization: `Bearer ${token()}` },
    credentials: "omit",
  });
  if (response.ok) return response;
  const { message } = (await response.json().catch(() => ({}))) as { message?: string };
  const text = message?.replace(/^rpc error: code = \w+ desc = /, "");
  const reason = response.headers.get("Waggle-Reason") as ClientErrorReason | null;
  throw new RequestError(response.status, text ?? `status ${response.status}`, reason ?? undefined);
}

/**
 * Sends a request, but only while connected. Otherwise another program may have taken the manager's
 * port.
 */
export function request(path: string, init: RequestInit = {}): Promise<Response> {
  if (connection.peek() === "live") return sendWithToken(path, init);
  return Promise.reject(
    new RequestError(0, "there is no connection to a manager. Nothing changed"),
  );
}

export async function getJson<T>(path: string): Promise<T> {
  return (await (await request(path)).json()) as T;
}

export function post(path: string, body?: object): Promise<Response> {
  return request(path, { method: "POST", body: body === undefined ? null : JSON.stringify(body) });
}

/** The body of a response, as it arrives. */
export async function* readChunks({ body }: Response): AsyncGenerator<Uint8Array> {
  const reader = body?.getReader();
  while (reader !== undefined) {
    const { done, value } = await reader.read();
    if (done) return;
    yield value;
  }
}
