import type { TaskAccessError } from "@waggle/swarm-state";
import type { SerializedError } from "@waggle/swarm-state/internal";
import * as z from "zod";
import type { Channel } from "./channel.ts";
import type { ResponseFormat } from "./table.ts";

export interface OpenCallOptions {
  readonly format: ResponseFormat;
  /** `undefined` if the response has no fields. */
  readonly answerSchema: z.ZodType<object> | undefined;
  /** Converts an error that the server has sent. */
  readonly toError: (sent: SerializedError) => TaskAccessError;
}

const anyMessage = z.unknown();

/** The caller's side of a call whose request was sent. All methods throw `TaskAccessError`. */
export class OpenCall<Answer> {
  readonly channel: Channel;
  readonly #options: OpenCallOptions;

  constructor(channel: Channel, options: OpenCallOptions) {
    this.channel = channel;
    this.#options = options;
  }

  /**
   * Reads a message that comes before the response. If the server sends an error instead, the call
   * ends.
   */
  async nextMessage<T>(schema: z.ZodType<T>): Promise<T> {
    const { format, toError } = this.#options;
    try {
      const message = await this.channel.nextMessage(anyMessage);
      const sentError = this.channel.check(message, format.errorSchema);
      if (sentError !== undefined) throw toError(sentError);
      return this.channel.check(message, schema);
    } catch (error) {
      this.channel.close();
      throw error;
    }
  }

  /** Reads the response, and ends the call. */
  async readResponse(): Promise<Answer> {
    const { answerSchema } = this.#options;
    const answer = await this.nextMessage(answerSchema ?? anyMessage);
    this.channel.close();
    return (answerSchema === undefined ? undefined : answer) as Answer;
  }

  /**
   * Uploads data. Rejects only if `source` fails; the end marker is then not sent, so the server
   * cannot mistake a partial upload for a complete one. If the connection closes,
   * {@link readResponse} reports why.
   */
  async upload(source: AsyncIterable<Uint8Array>): Promise<void> {
    for await (const data of source) {
      await this.channel.sendData(data).catch(() => undefined);
      if (this.channel.signal.aborted) return;
    }
    this.channel.endData();
  }
}
