import { request } from "node:http";
import { buffer } from "node:stream/consumers";
import type { Machine, SwarmNode } from "@waggle/local-swarm/testing";
import { type Facts, flatten } from "./facts.ts";

const ANSWER_TIMEOUT_MS = 60_000;

export type Member = Machine<SwarmNode>;

export interface Answer {
  readonly status: number;
  /** Parsed JSON, the lines of a log, or other text. */
  readonly body: unknown;
}

/**
 * One of the two swarms, and what a scenario has seen there. Values that the swarms choose freely
 * have labels such as `<service:web>`. Requests may contain labels, and facts get them in place of
 * the values.
 */
export class Side {
  readonly facts: Facts = new Map();
  readonly manager: Member;
  readonly worker: Member;
  /** Minor version of the Engines' API: 41 means 1.41. */
  readonly apiMinor: number;
  readonly #labels = new Map<string, string>();

  constructor(manager: Member, worker: Member, apiMinor: number) {
    this.manager = manager;
    this.worker = worker;
    this.apiMinor = apiMinor;
  }

  label(value: string, label: string): void {
    if (value !== "") this.#labels.set(value, `<${label}>`);
  }

  /** Replaces labels by their newest values. */
  fill(text: string): string {
    const values = new Map([...this.#labels].map(([value, label]) => [label, value]));
    return text.replaceAll(/<[^<>]+>/g, (label) => values.get(label) ?? label);
  }

  /** Replaces values by their labels. */
  withLabels(text: string): string {
    const values = [...this.#labels.keys()].sort((a, b) => b.length - a.length);
    const escaped = values.map((one) => one.replaceAll(".", "\\."));
    const known = new RegExp(`(?<![0-9])(?:${escaped.join("|")})(?![0-9])`, "g");
    return text.replaceAll(known, (one) => this.#labels.get(one)!);
  }

  /** Records something that must be the same on both sides. */
  note(key: string, value: unknown): void {
    const labelled: unknown = JSON.parse(this.withLabels(JSON.stringify(value ?? null)));
    for (const [path, fact] of flatten(key, labelled)) this.facts.set(path, fact);
  }

  /** @param line - Method and path, such as `GET /info`. */
  call(line: string, body?: unknown, socketPath = this.manager.node.socketPath): Promise<Answer> {
    const [method, path = ""] = this.fill(line).split(/ (.*)/);
    return new Promise((resolve, reject) => {
      const options = {
        socketPath,
        method,
        path: `/v1.${this.apiMinor}${encodeURI(path)}`,
        headers: { "content-type": "application/json" },
        agent: false,
        signal: AbortSignal.timeout(ANSWER_TIMEOUT_MS),
      };
      request(options, (answer) => {
        const status = answer.statusCode ?? 0;
        resolve(buffer(answer).then((bytes) => ({ status, body: parseBody(bytes) })));
      })
        .on("error", reject)
        .end(body === undefined ? undefined : this.fill(JSON.stringify(body)));
    });
  }

  /** Records the answer. */
  async ask(key: string, line: string, body?: unknown, socketPath?: string): Promise<Answer> {
    const answer = await this.call(line, body, socketPath);
    this.noteAnswer(key, answer);
    return answer;
  }

  /** If only one side refuses, the status is the only difference: see `compare`. */
  noteAnswer(key: string, { status, body }: Answer): void {
    this.note(`${key}.status`, status);
    this.note(key, typeof body === "object" && !Array.isArray(body) ? body : { body });
  }

  /** For requests that a scenario needs to continue. @throws if it is refused. */
  async must<T>(line: string, body?: unknown, socketPath?: string): Promise<T> {
    const answer = await this.call(line, body, socketPath);
    if (answer.status >= 400) throw new Error(`${line}: ${JSON.stringify(answer)}`);
    return answer.body as T;
  }
}

function parseBody(bytes: Buffer): unknown {
  if (bytes[0] === 1 || bytes[0] === 2) return parseFrames(bytes);
  try {
    return JSON.parse(bytes.toString());
  } catch {
    return bytes.toString();
  }
}

/** Each frame of a log has a header with its stream and its length. */
function parseFrames(bytes: Buffer): string[] {
  const lines: string[] = [];
  for (let at = 0; at < bytes.length;) {
    const end = at + 8 + bytes.readUInt32BE(at + 4);
    lines.push(`${bytes[at] === 1 ? "out" : "err"} ${bytes.toString("utf8", at + 8, end)}`);
    at = end;
  }
  return lines;
}
