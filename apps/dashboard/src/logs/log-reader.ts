import { LOG_LINE_LENGTH_MAX } from "../limits.ts";

export interface LogLine {
  readonly id: number;
  readonly stream: "stdout" | "stderr" | "notice";
  /** Absent in notices of the manager, like the ids. */
  readonly atMs?: number | undefined;
  readonly nodeId?: string | undefined;
  readonly serviceId?: string | undefined;
  readonly taskId?: string | undefined;
  readonly text: string;
}

const HEADER_BYTES = 8;
const STREAMS = ["stdout", "stdout", "stderr", "notice"] as const;
const PREFIX =
  /^(\S+) (?:\S+,)?com\.docker\.swarm\.node\.id=(\w+),\S*?service\.id=(\w+)\S*,com\.docker\.swarm\.task\.id=(\w+)\S* /;
const TERMINAL_CODES = /\u001b\[[0-9;?]*[A-Za-z]|\r?\n$/g;

/** Splits a log stream of the Engine API into lines. It must have timestamps and details. */
export class LogReader {
  readonly #hasFrames: boolean;
  readonly #decoder = new TextDecoder();
  #rest = new Uint8Array();
  #lastId = 0;

  /** @param hasFrames - False for tasks with a terminal, whose output is not multiplexed. */
  constructor(hasFrames: boolean) {
    this.#hasFrames = hasFrames;
  }

  /** Returns the lines that this chunk completes. */
  push(chunk: Uint8Array): LogLine[] {
    let bytes = new Uint8Array(this.#rest.length + chunk.length);
    bytes.set(this.#rest);
    bytes.set(chunk, this.#rest.length);
    const lines: LogLine[] = [];
    for (let end = this.#endOfLine(bytes); end > 0; end = this.#endOfLine(bytes)) {
      const stream = this.#hasFrames ? STREAMS[bytes[0] ?? 0] : undefined;
      const text = this.#decoder.decode(bytes.subarray(this.#hasFrames ? HEADER_BYTES : 0, end));
      lines.push(this.#parse(stream ?? "stdout", text));
      bytes = bytes.subarray(end);
    }
    this.#rest = bytes;
    return lines;
  }

  /** Returns the offset after the first line, or 0 if that line is incomplete. */
  #endOfLine(bytes: Uint8Array): number {
    if (!this.#hasFrames) return bytes.indexOf(0x0a) + 1;
    if (bytes.length < HEADER_BYTES) return 0;
    const end = HEADER_BYTES + new DataView(bytes.buffer, bytes.byteOffset).getUint32(4);
    return end <= bytes.length ? end : 0;
  }

  #parse(stream: LogLine["stream"], line: string): LogLine {
    const [prefix = "", time, nodeId, serviceId, taskId] = PREFIX.exec(line) ?? [];
    return {
      id: ++this.#lastId,
      stream,
      atMs: time === undefined ? undefined : Date.parse(time),
      nodeId,
      serviceId,
      taskId,
      text: shownText(line.slice(prefix.length)),
    };
  }
}

/** Strips terminal escape codes, and truncates long lines. */
export function shownText(line: string): string {
  const text = line.replaceAll(TERMINAL_CODES, "");
  return text.length > LOG_LINE_LENGTH_MAX ? `${text.slice(0, LOG_LINE_LENGTH_MAX)}…` : text;
}
