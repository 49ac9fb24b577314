import { BACKLOG_BYTES, BODY_BYTES_MIN, BODY_TIMEOUT_MS, TARGET_TIMEOUT_MS } from "../../limits.ts";
import { REFUSALS } from "../local-responses.ts";
import { TICK_MS } from "../ticks.ts";
import { BodyFlow } from "./body-flow.ts";

/** Streams the body of a request to its target, and times the wait for the response. */
export class Upload extends BodyFlow {
  #bytes = 0;
  /** Time since the body last made progress, and its bytes at that time. */
  #waitedMs = 0;
  #progressBytes = 0;

  /** Begins to read the body. Call it once a target has the head of the request. */
  start(): void {
    const { exchange, request, route } = this.options;
    const { body } = exchange;
    this.removeBacklog();
    if (request.expectsContinue && exchange.state === "waiting") exchange.sendInterim(100, []);
    body.on("data", (chunk: Buffer) => {
      this.#bytes += chunk.length;
      if (this.#bytes > (route.bodyBytesMax ?? Infinity)) this.owner.refuse(REFUSALS.largeBody);
      else if (this.owner.sender?.sendBody(chunk) === false) {
        body.pause();
        this.stall();
      }
    });
    const end = (): void => {
      if (exchange.isComplete) this.owner.sender?.sendEnd();
    };
    if (body.readableEnded) end();
    else body.on("end", end);
  }

  /** Accounts for what the client can send while nothing is read. */
  stall(): void {
    const { exchange, request } = this.options;
    const { bodyBytes } = request;
    if (bodyBytes !== 0) this.addBacklog(BACKLOG_BYTES + exchange.windowBytes, bodyBytes);
  }

  /** Continues when the target takes more. */
  resume(): void {
    this.#waitedMs = 0;
    this.removeBacklog();
    this.options.exchange.body.resume();
  }

  /** Refuses the request if its client or its target is too slow. */
  tick(): void {
    const { body, isComplete } = this.options.exchange;
    if (this.#bytes - this.#progressBytes >= BODY_BYTES_MIN) {
      this.#progressBytes = this.#bytes;
      this.#waitedMs = 0;
    }
    this.#waitedMs += TICK_MS;
    if (isComplete || body.isPaused()) {
      if (this.#waitedMs > TARGET_TIMEOUT_MS) this.owner.refuse(REFUSALS.slowTarget);
    } else if (this.#waitedMs > BODY_TIMEOUT_MS) this.owner.refuse(REFUSALS.slowBody);
  }
}
