import { expect } from "vitest";
import { ask, type Asked, decoded, type Ports, type Reply } from "../support.ts";
import type { Application } from "./application.ts";

/** A route, its application, and the way to it. */
export interface Site {
  readonly front: Ports;
  readonly isCached: boolean;
  readonly host: string;
  readonly path: string;
  readonly application: Application;
}

/** A client that keeps cookies and the last copy of the document. Each action checks its result. */
export class Visitor {
  readonly #site: Site;
  readonly #headers: Record<string, string>;
  /** The status with which the route must refuse it. */
  readonly #refusal: number | undefined;
  #copy: (Reply & { readonly version: number }) | undefined;

  constructor(site: Site, headers: Record<string, string>, refusal?: number) {
    this.#site = site;
    this.#headers = headers;
    this.#refusal = refusal;
  }

  async get(headers: Record<string, string> = {}): Promise<void> {
    const reply = await this.#ask({ headers });
    if (reply !== undefined) this.#keep(reply);
  }

  /** Makes a cache ask the relay whether its copy is current. */
  reload(): Promise<void> {
    return this.get({ "cache-control": "max-age=0" });
  }

  /** While the site is in trouble, a request may fail, but not succeed with wrong content. */
  async tryGet(): Promise<void> {
    const { front, host, path } = this.#site;
    const asked = { host, path, headers: this.#headers };
    const reply = await ask(front, "plain", asked).catch(() => undefined);
    if (reply?.status === 200) this.#checkText(reply);
  }

  async head(): Promise<void> {
    await this.get();
    const reply = await this.#ask({ method: "HEAD" });
    if (reply === undefined) return;
    const describe = ({ headers }: Reply) => [headers.etag, headers["content-encoding"]];
    expect(describe(reply), "HEAD describes what GET sends").toEqual(describe(this.#copy!));
  }

  async revalidate(by: "tag" | "date"): Promise<void> {
    const { headers: held, version } = await this.#ownCopy();
    const hasTag = by === "tag" && held.etag !== undefined;
    const reply = await this.#ask({
      headers: hasTag
        ? { "if-none-match": held.etag! }
        : { "if-modified-since": held["last-modified"] ?? "" },
    });
    if (reply === undefined) return;
    const isCurrent = version === this.#site.application.version;
    if (reply.status !== 304) {
      expect(isCurrent && !this.#site.isCached, "a current copy is sent again").toBe(false);
      this.#keep(reply);
      return;
    }
    expect(isCurrent, "an outdated copy is confirmed").toBe(true);
    const etag = hasTag ? reply.headers.etag : (reply.headers.etag ?? held.etag);
    expect(etag, "304 has the ETag of 200").toBe(held.etag);
    // Status 304 does not show that a body is too short or too dense for compression, so it may
    // name the encoding needlessly. A cache then copies that to some of its responses.
    const mayBeNeedless = this.#site.isCached && held["content-encoding"] === undefined;
    const names = (held.vary?.split(/, ?/) ?? []).filter(
      (name) => !(mayBeNeedless && name === "Accept-Encoding"),
    );
    for (const name of names) expect(reply.headers.vary, "304 has the Vary of 200").toContain(name);
  }

  /** Continues a download that has stopped in the middle. */
  async resume(by: "tag" | "date"): Promise<void> {
    const { headers: held, body } = await this.#ownCopy();
    const start = Math.floor(body.length / 2);
    const validator = (by === "tag" ? held.etag : undefined) ?? held["last-modified"] ?? "";
    const reply = await this.#ask({ headers: { range: `bytes=${start}-`, "if-range": validator } });
    if (reply?.status === 206) {
      expect(body.slice(0, start) + reply.body === body, "the two halves fit").toBe(true);
    } else if (reply !== undefined) this.#keep(reply);
  }

  async save(by: "if-match" | "if"): Promise<void> {
    const { headers: held, version } = await this.#ownCopy();
    if (held.etag === undefined) return;
    const status = version === this.#site.application.version ? 204 : 412;
    const headers = { [by]: by === "if" ? `([${held.etag}])` : held.etag };
    const reply = await this.#ask({ method: "PUT", headers, body: "new" });
    expect(reply?.status, "only the current version is replaced").toBe(status);
  }

  async #ownCopy(): Promise<Reply & { readonly version: number }> {
    if (this.#copy === undefined) await this.get();
    return this.#copy ?? { status: 0, headers: {}, body: "", trailers: {}, version: 0 };
  }

  /** `undefined` if the request was refused, as it must be. */
  async #ask(asked: Asked): Promise<Reply | undefined> {
    const { front, host, path } = this.#site;
    const headers = { ...this.#headers, ...asked.headers };
    const reply = await ask(front, "plain", { ...asked, host, path, headers });
    if (this.#refusal !== undefined) {
      expect(reply.status, "a stranger is refused").toBe(this.#refusal);
      return undefined;
    }
    const cookie = reply.headers["set-cookie"]?.[0]?.replace(/;.*/, "");
    if (cookie !== undefined) {
      expect(this.#headers["cookie"] ?? cookie, "a client keeps its task").toBe(cookie);
      this.#headers["cookie"] = cookie;
    }
    return reply;
  }

  #keep(reply: Reply): void {
    expect(reply.status, "a working site answers").toBe(200);
    this.#checkText(reply);
    this.#copy = { ...reply, version: this.#site.application.version };
  }

  #checkText(reply: Reply): void {
    const accepted = [undefined, this.#headers["accept-encoding"]];
    expect(accepted, "the encoding is accepted").toContain(reply.headers["content-encoding"]);
    const text = this.#site.application.textFor(this.#headers["accept-language"]);
    expect(() => decoded(reply), "the body is whole").not.toThrow();
    expect(decoded(reply) === text, "the document is whole, and the right one").toBe(true);
  }
}
