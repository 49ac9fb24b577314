// The systems that are compared, and their clients.
import { once } from "node:events";
import { Agent, type IncomingMessage, request } from "node:http";
import { openEtcdTarget } from "../../../packages/raft/benchmarks/load/etcd-target.ts";
import {
  succeeding,
  type Target,
  type WatchingTarget,
} from "../../../packages/raft/benchmarks/load/target.ts";
import { sendRequest } from "../../support/send-request.ts";
import { openGrpcWriter, openHttpWriter, openLineWriter } from "./bare-writers.ts";

export interface System {
  /** The members: those of the example, of etcd, or a layer of `layer-member.ts`. */
  readonly members: "example" | "etcd" | "raft" | "encryption" | "store";
  /** Connects to a member through Node's own HTTP modules. */
  readonly open?: (port: number) => Promise<WatchingTarget>;
  /** Connects a client that only writes, and needs less CPU. */
  readonly openBare?: (port: number) => Promise<Target>;
}

export const SYSTEMS: Readonly<Record<string, System>> = {
  Raft: { members: "raft", openBare: openLineWriter },
  "with encryption": { members: "encryption", openBare: openLineWriter },
  "with the store": { members: "store", openBare: openLineWriter },
  example: { members: "example", open: openLocks, openBare: openHttpWriter },
  "etcd's gRPC": { members: "etcd", open: openEtcdTarget, openBare: openGrpcWriter },
  "etcd's JSON": { members: "etcd", open: openEtcdJson },
};

function openLocks(port: number): Promise<WatchingTarget> {
  const { call, stream } = connectTo(port);
  return Promise.resolve({
    put: (key, value, done) => call(`PUT /config/${String(key)}`, value, done),
    get: (key, done) => call(`GET /config/${String(key)}`, undefined, done),
    watch: async (key, onChange) => {
      (await stream("GET", `/watch?prefix=${String(key)}`)).on("data", onChange);
    },
    openLock: (name, owner) => {
      const send = (line: string) => succeeding(line, (done) => call(line, undefined, done));
      return Promise.resolve({
        acquire: () => send(`PUT /locks/${name}?owner=${owner}&ttl=10&wait=60`),
        release: () => send(`DELETE /locks/${name}?owner=${owner}`),
      });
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
