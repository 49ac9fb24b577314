import { createServer } from "node:http";
import { Duplex, PassThrough } from "node:stream";
import { createEngineApi, type EnginePorts } from "@waggle/engine-api";

/** The Engine API of a simulated node. */
export interface MemoryApi {
  readonly ports: EnginePorts;
  /** Opens an HTTP connection. */
  connect(): Duplex;
  /** Cuts all connections. */
  close(): Promise<void>;
}

export function serveInMemory(ports: EnginePorts): Promise<MemoryApi> {
  const streams = new Set<Duplex>();
  let server: ReturnType<typeof createServer> | undefined;
  return Promise.resolve({
    ports,
    connect: () => {
      server ??= createServer(createEngineApi(ports).listener);
      const [up, down] = [new PassThrough(), new PassThrough()];
      const stream = Duplex.from({ readable: up, writable: down });
      streams.add(stream.once("close", () => streams.delete(stream)));
      // Uploads set a timeout on their socket. It would count real time.
      server.emit("connection", Object.assign(stream, { setTimeout: () => stream }));
      return Duplex.from({ readable: down, writable: up });
    },
    close: () => {
      for (const stream of streams) stream.destroy();
      return Promise.resolve();
    },
  });
}
