import type { IncomingMessage, OutgoingHttpHeaders, ServerResponse } from "node:http";
import { gzipSync } from "node:zlib";

/** How an application serves its one document. */
export interface Habits {
  readonly type: string;
  readonly lines: number;
  readonly tag: "strong" | "weak" | "none";
  readonly cacheControl: string | undefined;
  readonly isChunked: boolean;
  /** Whether it compresses the document itself, and then ends its ETag with `-gzip`. */
  readonly compresses: boolean;
  /** Whether the document depends on `Accept-Language`. */
  readonly isTranslated: boolean;
}

/** An application that knows nothing of routes, and compares validators as plain text. */
export class Application {
  version = 1;
  /** What goes wrong with its responses. */
  trouble: "cut" | 404 | 500 | undefined;
  readonly #habits: Habits;

  constructor(habits: Habits) {
    this.#habits = habits;
  }

  textFor(language: unknown): string {
    const { lines, isTranslated } = this.#habits;
    const label = `version ${this.version}${isTranslated ? ` in ${String(language)}` : ""}`;
    return Array.from({ length: lines }, (_, at) => `line ${at} of ${label}\n`).join("");
  }

  handle(request: IncomingMessage, response: ServerResponse): void {
    request.resume();
    if (request.url !== "/doc") response.writeHead(400).end();
    else if (typeof this.trouble === "number") response.writeHead(this.trouble).end("trouble");
    else if (request.method === "PUT") this.#save(request, response);
    else this.#serve(request, response);
  }

  #save(request: IncomingMessage, response: ServerResponse): void {
    const { "if-match": match, if: webDav } = request.headers;
    const { etag } = this.#headersFor(request);
    const isCurrent = match === etag || webDav === `([${etag}])`;
    if (isCurrent) this.version++;
    response.writeHead(isCurrent ? 204 : 412).end();
  }

  #serve(request: IncomingMessage, response: ServerResponse): void {
    const { headers: asked } = request;
    const headers = this.#headersFor(request);
    const { etag, "last-modified": date } = headers;
    const held = asked["if-none-match"];
    if (held === undefined ? asked["if-modified-since"] === date : held === etag) {
      response.writeHead(304, headers).end();
      return;
    }
    const text = this.textFor(asked["accept-language"]);
    const body = this.#isGzip(request) ? gzipSync(text) : Buffer.from(text);
    headers["content-type"] = this.#habits.type;
    if (this.#isGzip(request)) headers["content-encoding"] = "gzip";
    const isSame = [undefined, etag, date].includes(asked["if-range"] as string);
    const start = isSame ? Number(/\d+/.exec(asked.range ?? "")?.[0] ?? 0) : 0;
    if (start > 0) headers["content-range"] = `bytes ${start}-${body.length - 1}/${body.length}`;
    if (!this.#habits.isChunked) headers["content-length"] = body.length - start;
    response.writeHead(start > 0 ? 206 : 200, headers);
    if (this.trouble !== "cut") response.end(body.subarray(start));
    else response.write(body.subarray(0, body.length / 2), () => this.#dieSoon(response));
  }

  /** The delay lets the first half pass all proxies. A shorter one only finds fewer faults. */
  #dieSoon(response: ServerResponse): void {
    setTimeout(() => response.destroy(), 20);
  }

  #isGzip({ headers }: IncomingMessage): boolean {
    return this.#habits.compresses && headers["accept-encoding"] === "gzip";
  }

  /** The headers that status 200 and 304 share. */
  #headersFor(request: IncomingMessage): OutgoingHttpHeaders {
    const { tag, cacheControl, compresses, isTranslated } = this.#habits;
    const language = isTranslated ? request.headers["accept-language"] : "";
    const name = `"v${this.version}${language}${this.#isGzip(request) ? "-gzip" : ""}"`;
    const vary = [compresses && "Accept-Encoding", isTranslated && "Accept-Language"];
    return {
      "last-modified": new Date(Date.UTC(2020, 0, this.version)).toUTCString(),
      ...(tag !== "none" && { etag: tag === "weak" ? `W/${name}` : name }),
      ...(cacheControl !== undefined && { "cache-control": cacheControl }),
      ...(vary.some(Boolean) && { vary: vary.filter(Boolean).join(", ") }),
    };
  }
}
