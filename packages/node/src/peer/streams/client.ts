import { deserializeError, onAbort } from "@waggle/swarm-state/internal";
import type { Connection } from "@waggle/transport";
import { Channel, type ChannelErrors } from "./channel.ts";
import { OpenCall } from "./open-call.ts";
import type {
  ResponseOf,
  NamesThatReceive,
  RequestOf,
  StreamProtocol,
  StreamsOf,
  StreamTable,
} from "./table.ts";

export interface StreamClientOptions<T extends StreamTable> {
  /** Opens the connection for one call. */
  readonly dial: (name: keyof T) => Promise<Connection>;
  /** Closes the connections of all calls. */
  readonly signal: AbortSignal;
  readonly errors: ChannelErrors;
  /** The node that serves the calls. If it is given, the errors that it sends name it. */
  readonly server?: { readonly id: string; readonly hostname: string };
}

interface Streams {
  readonly upload?: AsyncIterable<Uint8Array>;
  readonly progress?: () => void;
}

/** The compiler demands the streams of a call that has some, and refuses them otherwise. */
type StreamsArgument<Call> = unknown extends StreamsOf<Call> ? [] : [streams: StreamsOf<Call>];

/** Makes the calls of a table, and checks their responses. All methods throw `TaskAccessError`. */
export class StreamClient<T extends StreamTable> {
  readonly #protocol: StreamProtocol<T>;
  readonly #options: StreamClientOptions<T>;

  constructor(protocol: StreamProtocol<T>, options: StreamClientOptions<T>) {
    this.#protocol = protocol;
    this.#options = options;
  }

  /** Makes a call and resolves to its response. If the upload fails, rejects with that error. */
  async call<Name extends Exclude<keyof T, NamesThatReceive<T, "bytes" | "conversation">>>(
    request: { readonly type: Name } & RequestOf<T, Name>,
    ...streams: StreamsArgument<T[Name]>
  ): Promise<ResponseOf<T[Name]>> {
    const [given = {}] = streams as [Streams?];
    return completeCall(await this.open<Name>(request), given);
  }

  /** Yields the data. It fails at their end unless the server confirms that they are complete. */
  async *download<Name extends NamesThatReceive<T, "bytes">>(
    request: { readonly type: Name } & RequestOf<T, Name>,
  ): AsyncGenerator<Uint8Array> {
    const call = await this.open<Name>(request);
    try {
      yield* call.channel.bytes();
      await call.readResponse();
    } finally {
      call.channel.close();
    }
  }

  /** Sends the request, and leaves the rest to the caller. A `conversation` begins in this way. */
  async open<Name extends keyof T>(
    request: { readonly type: Name } & RequestOf<T, Name>,
  ): Promise<OpenCall<ResponseOf<T[Name]>>> {
    const { calls, format } = this.#protocol;
    const { dial, signal, errors, server } = this.#options;
    const name: Name = request.type;
    const channel = new Channel(await dial(name), errors);
    const release = onAbort(signal, () => channel.close());
    onAbort(channel.signal, release);
    channel.sendMessage(request);
    return new OpenCall(channel, {
      format,
      answerSchema: calls[name]?.answer,
      toError: (sent) => deserializeError(sent, server),
    });
  }
}

async function completeCall<Answer>(
  call: OpenCall<Answer>,
  { upload, progress }: Streams,
): Promise<Answer> {
  try {
    const answer = readResponseWithProgress(call, progress);
    if (upload === undefined) return await answer;
    // The server may respond before it has read the whole upload, for example to refuse it.
    return await Promise.race([answer, call.upload(upload).then(() => answer)]);
  } finally {
    call.channel.close();
  }
}

async function readResponseWithProgress<Answer>(
  call: OpenCall<Answer>,
  progress: (() => void) | undefined,
): Promise<Answer> {
  if (progress === undefined) return call.readResponse();
  for await (const _sign of call.channel.bytes()) progress();
  return call.readResponse();
}
