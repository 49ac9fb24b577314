// Reads requests, and turns results and errors into JSON.
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { isStoreError, StoreError, type StoreErrorCode } from "@waggle/store";
import { z } from "zod";

const BODY_BYTES_MAX = 65_536;
const STATUSES: Partial<Record<StoreErrorCode, number>> = {
  "not-found": 404,
  exists: 409,
  "out-of-sequence": 409,
  "too-large": 413,
  busy: 503,
  unavailable: 503,
  "members-too-old": 503,
  "unknown-outcome": 504,
  "quota-exceeded": 507,
};

const text = z.string().optional();
const count = z.string().regex(/^\d+$/, "expected a whole number").transform(Number).optional();
const querySchema = z.strictObject({
  prefix: text,
  after: text,
  owner: text,
  version: count,
  index: count,
  ttl: count,
  wait: count,
});
const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

export interface Request {
  /** The path after its first part. It may have slashes. */
  readonly name: string;
  readonly query: z.output<typeof querySchema>;
  readonly body: string;
  readonly response: ServerResponse;
}

/** A route that writes the response itself resolves to undefined. */
export type Routes = Partial<Record<string, (request: Request) => Promise<object | undefined>>>;

export function serve(routes: Routes): Server {
  return createServer((request, response) => {
    const send = (status: number, answer: object) => {
      const json = `${JSON.stringify(answer)}\n`;
      const headers = {
        "content-type": "application/json",
        "content-length": Buffer.byteLength(json),
      };
      if (response.headersSent) response.destroy();
      else response.writeHead(status, headers).end(json);
    };
    handle(routes, request, response).then(
      (answer) => answer && send(200, answer),
      (error: unknown) => {
        const message = error instanceof z.ZodError ? z.prettifyError(error) : String(error);
        send(statusOf(error), { error: message });
      },
    );
  });
}

async function handle(routes: Routes, request: IncomingMessage, response: ServerResponse) {
  const { method = "", url = "" } = request;
  const [, first = "", name = "", search] = /^(\/\w+)(?:\/([^?]*))?(\?.*)?$/.exec(url) ?? [];
  const route = routes[`${method} ${first}${name && "/NAME"}`];
  if (route === undefined) {
    throw new StoreError("not-found", `the routes are ${Object.keys(routes).join(", ")}`);
  }
  const query = search ? querySchema.parse(Object.fromEntries(new URLSearchParams(search))) : {};
  const body = method === "PUT" ? utf8.decode(await readBody(request)) : "";
  return await route({ name: decodeURIComponent(name), query, body, response });
}

function readBody(request: IncomingMessage): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  return new Promise((resolve, reject) => {
    request.on("data", (chunk: Buffer) => {
      bytes += chunk.length;
      if (bytes <= BODY_BYTES_MAX) chunks.push(chunk);
      else reject(new StoreError("too-large", `a value has up to ${BODY_BYTES_MAX} bytes`));
    });
    request.on("end", () => resolve(Buffer.concat(chunks))).on("error", reject);
  });
}

/** Only after 504 may the request have had an effect. */
function statusOf(error: unknown): number {
  return (isStoreError(error) ? STATUSES[error.code] : undefined) ?? 400;
}
