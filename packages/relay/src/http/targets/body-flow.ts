import type { Duplex } from "node:stream";
import type { Backlogs, Flow } from "../../forward/backlogs.ts";
import type { Route } from "../../http-types.ts";
import { BACKLOG_BYTES } from "../../limits.ts";
import type { Exchange } from "../clients/exchange.ts";
import type { Request } from "../clients/request.ts";
import type { LocalResponse } from "../local-responses.ts";
import type { Compressors } from "./compressors.ts";
import type { RequestSender } from "./connection.ts";

/** A request, and the budgets that its bodies use. */
export interface BodyFlowOptions {
  readonly exchange: Exchange;
  readonly request: Request;
  readonly route: Route;
  readonly backlogs: Backlogs;
  readonly compressors: Compressors;
}

/** The request to which a flow belongs. */
export interface FlowOwner {
  /** Present while a target has the request. */
  readonly sender: RequestSender | undefined;
  /** Cancels the request, and answers the client in place of the target. */
  refuse(response: LocalResponse, cause?: string): void;
  /** Ends the request, because the memory for backlogs is exhausted. */
  drop(): void;
}

/** One direction of a proxied request. It accounts for the buffers that a slow receiver fills. */
export abstract class BodyFlow implements Flow {
  readonly client: string;
  protected readonly options: BodyFlowOptions;
  protected readonly owner: FlowOwner;

  constructor(options: BodyFlowOptions, owner: FlowOwner) {
    this.client = options.exchange.origin.network;
    this.options = options;
    this.owner = owner;
  }

  drop(): void {
    this.owner.drop();
  }

  /** Carries this direction of an upgraded connection. */
  pipe(source: Duplex, destination: Duplex): void {
    // Before the listener of `pipe`, which may fill the buffer again.
    destination.on("drain", () => this.removeBacklog());
    source.on("pause", () => destination.writableNeedDrain && this.addBacklog(BACKLOG_BYTES));
    source.pipe(destination);
  }

  removeBacklog(): void {
    this.options.backlogs.remove(this);
  }

  /**
   * Accounts for a stalled buffer. A short body counts as three times its size: as read, as copied,
   * and as encrypted.
   */
  protected addBacklog(bytesMax: number, bodyBytes?: number): void {
    const { exchange, backlogs } = this.options;
    const bytes = Math.min(bytesMax, 3 * (bodyBytes ?? Infinity));
    if (exchange.state !== "closed") backlogs.add(this, bytes);
  }
}
