// A small Redis client, so that the shop needs no packages besides the public image of Node.js.
import { readFileSync } from "node:fs";
import { connect, type Socket } from "node:net";

/** A reply of Redis: text, a number, a list, or null if there is no value. */
type Reply = string | number | null | readonly Reply[];

type Run = (...command: readonly (string | number)[]) => Promise<Reply>;

interface Pending {
  readonly resolve: (reply: Reply) => void;
  readonly reject: (reason: Error) => void;
}

/**
 * Longer than any command takes. After this time the database has probably moved to another node.
 */
const SILENCE_MS = 5_000;

/**
 * Runs commands on the database over one connection, and reconnects if necessary. If the connection
 * fails during a command, the command rejects, although it may have been executed.
 */
export function openDatabase(): Run {
  let connection: Connection | undefined;
  return (...command) => {
    if (connection?.isOpen !== true) connection = new Connection();
    return connection.run(command);
  };
}

class Connection {
  readonly #socket: Socket = connect({ host: "database", port: 6379, noDelay: true });
  readonly #pending: Pending[] = [];
  #received: Buffer = Buffer.alloc(0);
  #failure = new Error("the database closed the connection");

  constructor() {
    this.#socket.on("data", (chunk: Buffer) => this.#take(chunk));
    this.#socket.on("error", (error) => (this.#failure = error));
    this.#socket.on("close", () => {
      for (const { reject } of this.#pending.splice(0)) reject(this.#failure);
    });
    this.#socket.setTimeout(SILENCE_MS, () => {
      this.#socket.destroy(new Error("the database does not answer"));
    });
    const password = readFileSync("/run/secrets/database-password", "utf8").trim();
    this.run(["AUTH", password]).catch((error: unknown) => this.#socket.destroy(error as Error));
  }

  get isOpen(): boolean {
    return !this.#socket.destroyed;
  }

  run(command: readonly (string | number)[]): Promise<Reply> {
    const words = command.map((word) => `$${Buffer.byteLength(String(word))}\r\n${word}\r\n`);
    this.#socket.write(`*${words.length}\r\n${words.join("")}`);
    return new Promise((resolve, reject) => this.#pending.push({ resolve, reject }));
  }

  #take(chunk: Buffer): void {
    this.#received = Buffer.concat([this.#received, chunk]);
    for (;;) {
      const parsed = parse(this.#received, 0);
      if (parsed === undefined) return;
      this.#received = this.#received.subarray(parsed.end);
      const pending = this.#pending.shift();
      if (parsed.reply instanceof Error) pending?.reject(parsed.reply);
      else pending?.resolve(parsed.reply);
    }
  }
}

interface Parsed {
  readonly reply: Reply | Error;
  /** The position after this reply. */
  readonly end: number;
}

/** Parses the reply at `start`. Returns undefined if it is not complete yet. */
function parse(bytes: Buffer, start: number): Parsed | undefined {
  const lineEnd = bytes.indexOf("\r\n", start);
  if (lineEnd < 0) return undefined;
  const [type, line, end] = [bytes[start], bytes.toString("utf8", start + 1, lineEnd), lineEnd + 2];
  if (type === 0x2b /* + */) return { reply: line, end };
  if (type === 0x2d /* - */) return { reply: new Error(line), end };
  const length = Number(line);
  if (type === 0x3a /* : */) return { reply: length, end };
  if (length < 0) return { reply: null, end };
  if (type === 0x2a /* * */) return parseList(bytes, end, length);
  // Text: its length in bytes, the text itself, and a line end.
  if (bytes.length < end + length + 2) return undefined;
  return { reply: bytes.toString("utf8", end, end + length), end: end + length + 2 };
}

function parseList(bytes: Buffer, start: number, length: number): Parsed | undefined {
  const reply: Reply[] = [];
  let end = start;
  while (reply.length < length) {
    const item = parse(bytes, end);
    if (item === undefined) return undefined;
    if (item.reply instanceof Error) return item;
    reply.push(item.reply);
    end = item.end;
  }
  return { reply, end };
}
