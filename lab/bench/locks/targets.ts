// All systems are called through Node's own HTTP modules.
import { once } from "node:events";
import { Agent, type IncomingMessage, request } from "node:http";
import { openEtcdTarget } from "../../../packages/raft/benchmarks/load/etcd-target.ts";
import type { WatchingTarget } from "../../../packages/raft/benchmarks/load/target.ts";
import { sendRequest } from "../../support/send-request.ts";

/** Each function opens a connection to the member with that port. */
export const TARGETS = {
  example: openLocks,
  "etcd's gRPC": openEtcdTarget,
  "etcd's JSON": openEtcdJson,
};

export type System = keyof typeof TARGETS;

function openLocks(port: number): Promise<WatchingTarget> {
  const { call, stream } = connectTo(port);
  return Promise.resolve({
    put: (key, value, done) => call(`PUT /config/${String(key)}`, value, done),
    get: (key, done) => call(`GET /config/${String(key)}`, undefined, done),
    watch: async (key, onChange) => {
      (await stream("GET", `/watch?prefix=${String(key)}`)).on("data", onChange);
    },
  });
}

function openEtcdJson(port: number): Promise<WatchingTarget> {
  const { call, stream } = connectTo(port);
  const text = (bytes: Uint8Array) => Buffer.from(bytes).toString("base64");
  return Promise.resolve({
    put: (key, value, done) =>
      call("POST /v3/kv/put", JSON.stringify({ key: text(key), value: text(value) }), done),
    get: (key, done) => call("POST /v3/kv/range", JSON.stringify({ key: text(key) }), done),
    watch: async (key, onChange) => {
      const events = await stream(
        "POST",
        "/v3/watch",
        JSON.stringify({ create_request: { key: text(key) } }),
      );
      await once(events, "data");
      events.on("data", onChange);
    },
  });
}

function connectTo(port: number) {
  const member = { host: "127.0.0.1", port, agent: new Agent({ keepAlive: true }) };
  return {
    call: (
      line: string,
      body: string | Uint8Array | undefined,
      done: (succeeded: boolean) => void,
    ) => {
      sendRequest(member, line, body).then(
        ({ status }) => done(status === 200),
        () => done(false),
      );
    },
    stream: async (method: string, path: string, body?: string) => {
      const sent = request({ ...member, method, path }).end(body);
      return ((await once(sent, "response")) as [IncomingMessage])[0];
    },
  };
}
