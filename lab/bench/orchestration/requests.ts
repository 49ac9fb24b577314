import { Agent, request } from "node:http";
import { text } from "node:stream/consumers";

/** Answers of a manager that has lost the lead, or is overloaded. */
const INTERRUPTED = /rpc error: code = (Unavailable|DeadlineExceeded) /;

/** A connection to a node's socket that is kept open, as long-running clients do. */
export interface Connection {
  /** Returns the decoded body, if there is one. Rejects if the status is not a success. */
  send<T>(method: "GET" | "POST", path: string, body?: unknown): Promise<T>;
  close(): void;
}

export function openConnection(socketPath: string): Connection {
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  return {
    send: async <T>(method: "GET" | "POST", path: string, body?: unknown): Promise<T> => {
      const headers = { "content-type": "application/json" };
      return new Promise<T>((resolve, reject) => {
        const sent = request({ agent, socketPath, method, path, headers }, (answer) => {
          text(answer).then((content) => {
            if ((answer.statusCode ?? 500) >= 400) {
              reject(new Error(`${method} ${path}: ${content}`));
            } else resolve((content === "" ? undefined : JSON.parse(content)) as T);
          }, reject);
        });
        sent.on("error", reject).end(body === undefined ? undefined : JSON.stringify(body));
      });
    },
    close: () => agent.destroy(),
  };
}

/**
 * Lets `clients` clients work at the same time for `forMs`. Returns how many calls of `work` they
 * completed per second. Calls that an election interrupts do not count.
 */
export async function perSecond(
  socketPath: string,
  { clients, forMs }: { readonly clients: number; readonly forMs: number },
  work: (connection: Connection, client: number) => Promise<unknown>,
): Promise<number> {
  const endAtMs = performance.now() + forMs;
  const startedAtMs = performance.now();
  const counts = await Promise.all(
    Array.from({ length: clients }, async (_, client) => {
      const connection = openConnection(socketPath);
      let completed = 0;
      while (performance.now() < endAtMs) {
        try {
          await work(connection, client);
          completed += 1;
        } catch (error) {
          if (!INTERRUPTED.test(String(error))) throw error;
        }
      }
      connection.close();
      return completed;
    }),
  );
  const total = counts.reduce((sum, count) => sum + count, 0);
  return (1000 * total) / (performance.now() - startedAtMs);
}
