// Reads HTTP/1.1 as tolerantly as possible, to see what a proxy has sent.
import type { Socket } from "node:net";

/** A request or an answer, without what depends on the version of HTTP. */
export interface Message {
  /** The method and the target, or the status. */
  readonly start: string;
  readonly fields: readonly string[];
  readonly body: string;
  readonly trailers: readonly string[];
}

/** Fields that each proxy writes in its own way. */
const OWN =
  /^(?::|x-forwarded-|(?:accept-encoding|connection|content-length|date|host|keep-alive|server|te|trailer|transfer-encoding|user-agent):)/;

/** Takes alternating names and values. Sorts by name, and keeps the order of repeats. */
export function fieldsOf(raw: readonly string[]): string[] {
  const pairs = raw.flatMap((name, at) => (at % 2 ? [] : [[name.toLowerCase(), raw[at + 1]!]]));
  return pairs
    .sort(([a], [b]) => a!.localeCompare(b!))
    .map((pair) => pair.join(": "))
    .filter((field) => !OWN.test(field));
}

export class MessageReader {
  #text = "";
  #hasEnded = false;
  #wake = (): void => undefined;

  constructor(socket: Socket) {
    const end = (): void => {
      this.#hasEnded = true;
      this.#wake();
    };
    socket.on("end", end).on("close", end);
    socket.on("data", (chunk: Buffer) => {
      this.#text += chunk.toString("latin1");
      this.#wake();
    });
  }

  /** All methods reject if the connection ends too early. */
  async head(): Promise<{ line: string; raw: string[] }> {
    return { line: await this.line(), raw: await this.#fields() };
  }

  async body(raw: string[], untilEnd: boolean): Promise<Pick<Message, "body" | "trailers">> {
    const valueOf = (name: string): string | undefined =>
      raw.find((_, at) => at % 2 === 1 && raw[at - 1]!.toLowerCase() === name);
    const length = valueOf("content-length");
    if (valueOf("transfer-encoding") === undefined) {
      if (untilEnd && length === undefined) await this.#until(() => this.#hasEnded);
      const bytes = Number(length ?? (untilEnd ? this.#text.length : 0));
      return { body: await this.#take(bytes), trailers: [] };
    }
    let body = "";
    for (let size; (size = Number.parseInt(await this.line(), 16)) > 0; await this.line()) {
      body += await this.#take(size);
    }
    return { body, trailers: fieldsOf(await this.#fields()) };
  }

  async line(): Promise<string> {
    await this.#until(() => this.#text.includes("\r\n"));
    return (await this.#take(this.#text.indexOf("\r\n") + 2)).slice(0, -2);
  }

  async #fields(): Promise<string[]> {
    const raw: string[] = [];
    for (let line; (line = await this.line()) !== "";) {
      raw.push(line.replace(/:.*/s, ""), line.replace(/^[^:]*: */, ""));
    }
    return raw;
  }

  async #take(bytes: number): Promise<string> {
    await this.#until(() => this.#text.length >= bytes);
    const taken = this.#text.slice(0, bytes);
    this.#text = this.#text.slice(bytes);
    return taken;
  }

  async #until(isTrue: () => boolean): Promise<void> {
    while (!isTrue()) {
      if (this.#hasEnded) throw new Error("the connection has ended");
      await new Promise<void>((resolve) => (this.#wake = resolve));
    }
  }
}
