import { once } from "node:events";
import { createServer } from "node:net";
import type { Caller } from "@waggle/swarm-state";
import { STACK_LABEL } from "@waggle/swarm-state/internal";
import { createEngineApi, createEventHistory, type EnginePorts } from "../../src/index.ts";
import { type Answer, call, type Engine, openEngine } from "../support/engine.ts";
import { type FakeEngine, openFakeEngine } from "../support/fake-engine.ts";

export const CALLERS = {
  read: { name: "rita", role: "read", stacks: [] },
  readsShop: { name: "sam", role: "read", stacks: ["shop"] },
  deploy: { name: "ci", role: "deploy", stacks: ["shop"] },
  other: { name: "bloggers", role: "deploy", stacks: ["blog"] },
  previews: { name: "previews", role: "deploy", stacks: ["sh*"] },
  admin: { name: "ada", role: "admin", stacks: [] },
} as const satisfies Record<string, Caller>;

export type UserName = keyof typeof CALLERS;

export const inStack = (name: string) => ({ [STACK_LABEL]: name });

/** A swarm in memory with a Docker Engine, and a socket for each user. */
export interface Users {
  readonly engine: Engine;
  readonly docker: FakeEngine;
  readonly log: object[];
  socketOf(user: UserName): string;
  call(user: UserName, request: string, body?: unknown): Promise<Answer>;
  /** All events of the swarm so far, as the user sees them. */
  events(user: UserName, query?: string): Promise<EventJson[]>;
  close(): Promise<void>;
}

interface EventJson {
  readonly Type: string;
  readonly Action: string;
  readonly Actor: { readonly Attributes: Readonly<Record<string, string>> };
}

/** Before the time of the ports, so that a stream of events until then ends. */
export const UNTIL = "until=1794000000";

export async function openUsers(more: Partial<EnginePorts> = {}): Promise<Users> {
  const engine = await openEngine({ now: () => 1_793_000_000_000, access: () => ({}) });
  const docker = await openFakeEngine(`${engine.socketPath}.engine`);
  docker.answer = ({ url = "" }, response) =>
    response.writeHead(url.startsWith("/distribution/") ? 200 : 404).end("{}");
  engine.engineSocket = docker.socketPath;
  const history = createEventHistory(engine.swarm.store);
  const log: object[] = [];
  const api = createEngineApi({
    ...engine.ports,
    events: () => ({ history, catchUp: () => Promise.resolve() }),
    logRequest: (entry) => void log.push(entry),
    ...more,
  });
  const socketOf = (user: string): string => `${engine.socketPath}.${user}`;
  const servers = Object.entries(CALLERS).map(([user, caller]) =>
    createServer({ allowHalfOpen: true }, (socket) =>
      api.serveConnection(socket, () => caller),
    ).listen(socketOf(user)),
  );
  await Promise.all(servers.map((server) => once(server, "listening")));
  const send: Users["call"] = (user, request, body) => {
    const [method = "", path = ""] = request.split(" ");
    return call(socketOf(user), { method, path, body });
  };
  return {
    engine,
    docker,
    log,
    socketOf,
    call: send,
    events: async (user, query = `filters=${encodeURIComponent('{"scope":["swarm"]}')}`) => {
      const { text } = await send(user, `GET /events?${UNTIL}&${query}`);
      return text
        .split("\n")
        .filter(Boolean)
        .map((line) => JSON.parse(line) as EventJson);
    },
    close: async () => {
      for (const server of servers) server.close();
      await Promise.all([api.close(), docker.close()]);
      await engine.close();
    },
  };
}
