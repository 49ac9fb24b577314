import { connect, type OutgoingHttpHeaders } from "node:http2";
import type { Socket } from "node:net";
import { serve } from "../../support.ts";
import { dialTls, type Ports, serveH2c, textOf } from "../support.ts";
import { fieldsOf, type Message, MessageReader } from "./messages.ts";
import type { Task } from "./other-proxies.ts";

/** One request, and the task's answer to it. */
export interface Probe {
  /** The bytes of HTTP/1.1, or the fields of HTTP/2. */
  readonly request: string | OutgoingHttpHeaders;
  /** With `Expect`, the client sends it after status 100. */
  readonly body?: string;
  /** For HTTP/2. */
  readonly trailers?: OutgoingHttpHeaders;
  /**
   * The bytes of HTTP/1.1, or the fields of HTTP/2 for the path `/h2c`. The task then closes the
   * connection.
   */
  readonly answer?: string | OutgoingHttpHeaders;
  /** Whether the task answers without reading the body. */
  readonly isEarly?: boolean;
}

/** What the task and the client have received. */
export interface Outcome {
  task?: Message;
  readonly client: (Message | string)[];
}

type FieldsEvent = [fields: object, flags: number, raw: string[]];

const OK =
  "HTTP/1.1 200 OK\r\nContent-Type: a/b\r\nConnection: close\r\nContent-Length: 2\r\n\r\nok";
const NO_BODY = { body: "", trailers: [] };

/** Plays both the client and the task, for one probe at a time. */
export class Prober {
  #probe: Probe = { request: "" };
  #outcome: Outcome = { client: [] };

  async openTask(): Promise<Task> {
    const http = await serve((socket) => void this.#answer(socket).catch(() => socket.destroy()));
    const h2c = await serveH2c((stream, headers, raw) => {
      const [{ answer }, outcome] = [this.#probe, this.#outcome];
      const start = `${String(headers[":method"])} ${String(headers[":path"])}`;
      let [body, trailers] = ["", [] as string[]];
      stream.on("trailers", (...[, , all]: FieldsEvent) => (trailers = fieldsOf(all)));
      stream.on("data", (chunk: Buffer) => (body += chunk.toString("latin1")));
      stream.on("end", () => {
        if (stream.closed) return;
        outcome.task = { start, fields: fieldsOf(raw), body, trailers };
        stream.respond({ "content-type": "a/b", ...(answer as object) }, { waitForTrailers: true });
        stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" })).end("ok");
      });
    });
    return { http, h2c };
  }

  async run(ports: Ports, probe: Probe): Promise<Outcome> {
    const outcome: Outcome = { client: [] };
    [this.#probe, this.#outcome] = [probe, outcome];
    const { request } = probe;
    const socket = await dialTls(
      ports,
      "shop.test",
      typeof request === "string" ? "http/1.1" : "h2",
    );
    await (
      typeof request === "string" ? this.#ask(socket, request) : this.#askHttp2(socket, request)
    ).catch(() => outcome.client.push("failure"));
    socket.destroy();
    // The proxies refuse with different texts and statuses.
    const last = outcome.client.at(-1);
    if (outcome.task === undefined) return { client: ["refused"] };
    if (typeof last === "object" && last.start === "502") return { client: ["502"] };
    return outcome;
  }

  async #answer(socket: Socket): Promise<void> {
    const reader = new MessageReader(socket);
    const { line, raw } = await reader.head();
    const [{ answer = OK, isEarly = false }, outcome] = [this.#probe, this.#outcome];
    if (!isEarly && raw.includes("100-continue")) socket.write("HTTP/1.1 100 Continue\r\n\r\n");
    const rest = isEarly ? NO_BODY : await reader.body(raw, false);
    const fields = fieldsOf(raw).filter((field) => !field.startsWith("expect:"));
    outcome.task = { start: line.replace(/ HTTP.*/, ""), fields, ...rest };
    const switches = (answer as string).includes(" 101 ");
    const isAsked = fields.some((field) => field.startsWith("upgrade:"));
    socket.write(switches && !isAsked ? OK : (answer as string), "latin1");
    if (switches && isAsked) socket.write(`${await reader.line()} back\r\n`);
    socket.end();
  }

  async #ask(socket: Socket, request: string): Promise<void> {
    const [{ body = "" }, { client }] = [this.#probe, this.#outcome];
    const reader = new MessageReader(socket);
    const waits = request.includes("100-continue");
    socket.write(waits ? request : request + body, "latin1");
    for (let status = 100, isSent = !waits; status < 200 && status !== 101;) {
      const { line, raw } = await reader.head();
      status = Number(line.split(" ")[1]);
      const isEmpty = status < 200 || [204, 304].includes(status) || request.startsWith("HEAD");
      const rest = isEmpty ? NO_BODY : await reader.body(raw, true);
      if (status !== 100) client.push({ start: String(status), fields: fieldsOf(raw), ...rest });
      else if (!isSent) {
        isSent = true;
        socket.write(body);
        client.push("continue");
      }
      if (status === 101 && socket.write("ping\r\n")) client.push(await reader.line());
    }
  }

  async #askHttp2(socket: Socket, request: OutgoingHttpHeaders): Promise<void> {
    const [{ body, trailers: sent }, { client }] = [this.#probe, this.#outcome];
    const limits = { maxHeaderListPairs: 5_000, maxSendHeaderBlockLength: 1e6 };
    const session = connect("https://shop.test", { ...limits, createConnection: () => socket });
    session.on("error", () => undefined);
    const options = { endStream: body === undefined, waitForTrailers: sent !== undefined };
    const stream = session.request(request, options);
    stream.on("wantTrailers", () => stream.sendTrailers(sent!));
    if (body !== undefined) stream.end(body);
    let [head, trailers] = [[] as string[], [] as string[]];
    stream.on("headers", (...[, , raw]: FieldsEvent) => {
      if (raw[1] !== "100") client.push({ start: raw[1]!, fields: fieldsOf(raw), ...NO_BODY });
    });
    stream.on("response", (...[, , raw]: FieldsEvent) => (head = raw));
    stream.on("trailers", (...[, , raw]: FieldsEvent) => (trailers = fieldsOf(raw)));
    const text = await textOf(stream);
    if (stream.rstCode || head.length === 0) throw new Error("the stream was reset");
    client.push({ start: head[1]!, fields: fieldsOf(head), body: text, trailers });
  }
}
