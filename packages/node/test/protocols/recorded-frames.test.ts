// recorded-frames.txt has the frames of each streaming call, as 8d65ee9 sent them, or the release
// that added the call. If both sides still send these frames and understand them in the same way,
// then each side also works with a node of 0.30.0.
import { readFileSync } from "node:fs";
import { PassThrough, Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { TaskAccessError } from "@waggle/swarm-state";
import type { CommandStreams, Node, TaskAccess, TaskPort, VolumeAccess } from "@waggle/swarm-state";
import type { Connection } from "@waggle/transport";
import { expect, onTestFinished, test } from "vitest";
import type { Clock } from "../../src/base/clock.ts";
import { PROTOCOLS } from "../../src/peer/network/protocols.ts";
import { createRemotePort } from "../../src/protocols/port-forward/client.ts";
import { createForwardServer } from "../../src/protocols/port-forward/server.ts";
import { createRemoteAccess } from "../../src/protocols/task-access/client.ts";
import { createAccessServer } from "../../src/protocols/task-access/server.ts";
import { connectVolumes } from "../../src/protocols/volumes/client.ts";
import { serveVolume } from "../../src/protocols/volumes/server.ts";
import { systemClock } from "../../src/system/clock.ts";
import { createMemoryPair } from "../support/memory-pair.ts";
import { createSilentLogger } from "../support/silent-logger.ts";

const id = "m".repeat(25);
const labels = { owner: "shop" };
const attempt = { moveId: id, attempt: 2 };
const volumes = [{ name: "db", identity: "one" }];
const copy = {
  storeId: id,
  names: ["db"],
  maxPauseMs: 500,
  isTemporary: false,
  isThorough: true,
  known: volumes,
};
const copied = { ageMs: 1, pauseMs: 2, bytes: 3, volumes };
const command = {
  ...{ argv: ["cat"], env: ["A=b"], user: "app", dir: "/", privileged: false },
  ...{ tty: true, stdin: true, stdout: true, stderr: true },
};
const stat = { name: "etc", size: 1, mode: 2, modifiedAtMs: 3, linkTarget: "" };
const gone = new TaskAccessError("not-found", "it is gone");

function bytes(...parts: readonly string[]): AsyncIterable<Uint8Array> {
  return Readable.from(parts.map((part) => Buffer.from(part)));
}

async function* bytesThenError(): AsyncGenerator<Uint8Array> {
  yield* bytes("part");
  throw gone;
}

function isStream(value: unknown): value is AsyncIterable<Uint8Array | string> {
  return typeof value === "object" && value !== null && Symbol.asyncIterator in value;
}

async function partsOf(stream: AsyncIterable<Uint8Array | string>): Promise<string[]> {
  const parts: string[] = [];
  for await (const part of stream) parts.push(Buffer.from(part).toString());
  return parts;
}

/**
 * What happened in one call, by the side on which it happened. The order between the sides is not
 * fixed.
 */
class Recording {
  readonly manager: string[] = [];
  readonly node: string[] = [];
  readonly progress = (): void => void this.manager.push("sees progress");

  /** Opens a connection whose frames are recorded. */
  async connect(serve: (connection: Connection) => Promise<void>): Promise<Connection> {
    const { near, far } = await createMemoryPair();
    onTestFinished(() => near.destroy());
    void serve(recordFrames(far, this.node));
    return recordFrames(near, this.manager);
  }

  /** A method of the node that records its arguments, reads its upload and reports progress. */
  method<T>(result: T | Error): (...values: unknown[]) => Promise<T> {
    return async (...values) => {
      this.#recordArguments(values);
      for (const upload of values.filter(isStream)) this.node.push(`reads ${await text(upload)}`);
      for (const value of values) if (typeof value === "function") (value as () => void)();
      if (result instanceof Error) throw result;
      return result;
    };
  }

  /** A method of the node that records its arguments and returns a stream. */
  download<T>(stream: T): (...values: unknown[]) => T {
    return (...values) => {
      this.#recordArguments(values);
      return stream;
    };
  }

  #recordArguments(values: readonly unknown[]): void {
    const plain = values.filter(
      (value) => value !== undefined && !isStream(value) && typeof value !== "function",
    );
    this.node.push(`is called with ${JSON.stringify(plain)}`);
  }
}

/** Each line has the first byte of a frame, and the rest as text. */
function recordFrames(connection: Connection, lines: string[]): Connection {
  const send = connection.send.bind(connection);
  connection.send = (frame) => {
    const rest = Buffer.from(frame.subarray(1)).toString().replaceAll("\0", "\\0");
    lines.push(`sends ${frame[0] ?? ""} ${rest}`.trim());
    return send(frame);
  };
  return connection;
}

/** An hour passes between two readings, so each sign of progress is sent. */
function fastClock(): Clock {
  let nowMs = 0;
  return { ...systemClock, now: () => (nowMs += 3_600_000) };
}

/** The volumes of a node that has only these methods, as a manager reaches them. */
function remoteVolumes(recording: Recording, methods: object): VolumeAccess {
  const description = { hostname: "far", address: "far:1" };
  const node = { id, description } as unknown as Node;
  const access = { ...methods, files: methods, copies: methods, points: methods } as VolumeAccess;
  const open = () => Promise.resolve(access);
  const options = { open, clock: fastClock(), logger: createSilentLogger() };
  const dial = (_address: unknown, name: string): Promise<Connection> => {
    recording.manager.push(`dials ${name}`);
    const protocols = ["volumes", "volumeFiles", "volumeCopies", "volumePoints"] as const;
    const protocol = protocols.find((each) => PROTOCOLS[each].name === name)!;
    return recording.connect((connection) => serveVolume(connection, { ...options, protocol }));
  };
  return connectVolumes({ dial, clock: options.clock }, node, new AbortController().signal);
}

/** A task that has only these methods, as a manager reaches it. */
function remoteTask(recording: Recording, methods: Partial<TaskAccess>): TaskAccess {
  const serve = createAccessServer({
    taskAccess: () => Promise.resolve(methods as TaskAccess),
    attachTask: (_taskId, { position, input }) => {
      recording.node.push(`is called with ${JSON.stringify(position)}`);
      return echo(recording, input);
    },
    clock: systemClock,
    logger: createSilentLogger(),
  });
  const dial = () => recording.connect((connection) => serve(connection, id));
  return createRemoteAccess({ taskId: id, dial, signal: new AbortController().signal });
}

/** A port that has only these methods, as a manager reaches it. */
function remotePort(recording: Recording, methods: Partial<TaskPort>): TaskPort {
  const serve = createForwardServer({
    taskAccess: () =>
      Promise.resolve({ port: recording.download(methods) } as object as TaskAccess),
    clock: systemClock,
    logger: createSilentLogger(),
  });
  const dial = () => recording.connect((connection) => serve(connection, id));
  return createRemotePort({ taskId: id, port: 80, dial, signal: new AbortController().signal });
}

/** A command that prints its input and a warning, and ends. */
function echo(recording: Recording, input: AsyncIterable<Uint8Array>): CommandStreams {
  async function* output() {
    yield { stream: "stdout", data: Buffer.from(await text(input)) } as const;
    yield { stream: "stderr", data: Buffer.from("warning") } as const;
  }
  return { output: output(), resize: recording.method(undefined) };
}

/** Resizes the terminal, types, and reads the output. */
async function typeInto(streams: CommandStreams, input: PassThrough, recording: Recording) {
  await streams.resize({ rows: 24, columns: 80 });
  await expect.poll(() => recording.node.join()).toContain("columns");
  input.end("typed");
  const lines: string[] = [];
  for await (const { stream, data } of streams.output) {
    lines.push(`${stream} ${Buffer.from(data).toString()}`);
  }
  return lines;
}

const files = (r: Recording, methods: object) => remoteVolumes(r, methods).files;
const copies = (r: Recording, methods: object) => remoteVolumes(r, methods).copies;
const points = (r: Recording, methods: object) => remoteVolumes(r, methods).points;

const CALLS: Record<string, (r: Recording) => unknown> = {
  "inspect a volume": (r) => {
    const facts = { identity: "one", isLocal: true, labels, moveId: id, users: ["web"] };
    return remoteVolumes(r, { inspect: r.method(facts) }).inspect("db");
  },
  "inspect a missing volume": (r) =>
    remoteVolumes(r, { inspect: r.method(undefined) }).inspect("db"),
  "read a volume": (r) => remoteVolumes(r, { read: r.download(bytes("a", "b")) }).read("db"),
  "read a volume that fails": (r) =>
    remoteVolumes(r, { read: r.download(bytesThenError()) }).read("db"),
  checksums: (r) =>
    remoteVolumes(r, { checksums: r.download(Readable.from(["1", "2"])) }).checksums("db"),
  "write a volume": (r) => {
    const options = { ...attempt, replaces: true, labels };
    return remoteVolumes(r, { write: r.method(undefined) }).write("db", bytes("a", "b"), options);
  },
  discard: (r) => remoteVolumes(r, { discard: r.method(undefined) }).discard("db", id),
  "discard that fails": (r) =>
    remoteVolumes(r, { discard: r.method(new Error("broken")) }).discard("db", id),

  obstacle: (r) => files(r, { obstacle: r.method("no root") }).obstacle(),
  pack: (r) => files(r, { pack: r.download(bytes("a")) }).pack("db"),
  stage: (r) =>
    files(r, { stage: r.method(["a socket"]) }).stage("db", bytes("a"), { ...attempt, labels }),
  "state of a stage": (r) => files(r, { stateOf: r.method("swapping") }).stateOf(id),
  digests: (r) => files(r, { digests: r.download(Readable.from(["", "1"])) }).digests("db"),
  leave: (r) => files(r, { leave: r.method(undefined) }).leave("db", { sinceMs: 1, to: "near" }),
  swap: (r) => files(r, { swap: r.method(undefined) }).swap(id, { replaces: true }),

  "inspect a store": (r) =>
    copies(r, { inspect: r.method({ names: ["db"], base: "1", damage: "none" }) }).inspect(id),
  changes: (r) => copies(r, { changes: r.download(bytes("a")) }).changes({ ...copy, base: "1" }),
  receive: (r) => copies(r, { receive: r.method(copied) }).receive(copy, bytes("a"), r.progress),
  "receive that fails": (r) =>
    copies(r, { receive: r.method(gone) }).receive(copy, bytes("a"), r.progress),
  "copy on one node": (r) => copies(r, { copyHere: r.method(copied) }).copyHere(copy, r.progress),
  unpack: (r) =>
    copies(r, { unpack: r.method(undefined) }).unpack(id, [{ name: "db", ...attempt }], r.progress),
  "load an image": (r) => {
    const imageCopy = { image: "db:1", digest: "sha256:1", architecture: "amd64" };
    const request = { image: "db", imageCopy, registryAuth: "token", isCompose: true };
    return copies(r, { loadImage: r.method(undefined) }).loadImage(request, r.progress);
  },
  "set aside": (r) =>
    copies(r, { setAside: r.method(undefined) }).setAside("db", { moveId: id, as: "old" }),
  "remove a store": (r) => copies(r, { remove: r.method(undefined) }).remove(id),

  exec: async (r) => {
    const task = remoteTask(r, {
      exec: (received, input) => {
        r.node.push(`is called with ${JSON.stringify(received)}`);
        return Promise.resolve({ ...echo(r, input), exitCode: () => Promise.resolve(3) });
      },
    });
    const input = new PassThrough();
    const exec = await task.exec(command, input);
    return [await typeInto(exec, input, r), await exec.exitCode()];
  },
  "exec that fails": (r) =>
    remoteTask(r, { exec: () => Promise.reject(gone) }).exec(command, bytes("unread")),
  attach: async (r) => {
    const input = new PassThrough();
    const streams = await remoteTask(r, {}).attach!({ inputBytes: 1, outputBytes: 2 }, input);
    return typeInto(streams, input, r);
  },
  "stat of a path": (r) => remoteTask(r, { stat: r.method(stat) }).stat("/etc"),
  "read a path": (r) => remoteTask(r, { readArchive: r.download(bytes("a")) }).readArchive("/etc"),
  "read a path that fails": (r) =>
    remoteTask(r, { readArchive: r.download(bytesThenError()) }).readArchive("/etc"),
  "write a path": (r) => {
    const task = remoteTask(r, { writeArchive: r.method(undefined) });
    return task.writeArchive("/etc", bytes("a"), { copyOwner: true, keepTypes: false });
  },

  "receive a point": (r) => {
    const request = { ...copy, restored: ["db"], nowMs: 1, keepMs: 2, name: "first" };
    return copies(r, { receive: r.method(copied) }).receive(request, bytes("a"), r.progress);
  },
  "unpack for a restore": (r) => {
    const stages = [{ name: "db", into: { name: "other", labels }, ...attempt }];
    return copies(r, { unpack: r.method(undefined) }).unpack(id, stages, r.progress, {
      check: "all",
    });
  },
  "set only the files aside": (r) =>
    copies(r, { setAside: r.method(undefined) }).setAside("db", {
      moveId: id,
      as: "old",
      keepsVolume: true,
    }),
  history: (r) => {
    const point = { id: "0123abcd", atMs: 1, name: "first", bytes: 2, ownBytes: 3, damage: "some" };
    return points(r, {
      history: r.method({ names: ["db"], points: [point], gaveUpAtMs: 4 }),
    }).history(id);
  },
  "read a point": (r) =>
    points(r, { read: r.download(bytes("a")) }).read({
      storeId: id,
      pointId: "0123abcd",
      name: "db",
    }),
  "check a store": (r) => points(r, { check: r.method(undefined) }).check(id, r.progress),
  "check a closed port": (r) => remotePort(r, { check: r.method<undefined>(gone) }).check(),
  "connect to a port": async (r) => {
    const connect = r.method({ output: bytes("hello"), send: r.method(undefined) });
    const connection = await remotePort(r, { connect }).connect();
    const greeting = await text(connection.output);
    await connection.send(bytes("bye"));
    return greeting;
  },
};

async function outcomeOf(call: () => unknown): Promise<string> {
  try {
    const result = await call();
    const value = isStream(result) ? await partsOf(result) : result;
    return value === undefined ? "gets nothing" : `gets ${JSON.stringify(value)}`;
  } catch (error) {
    if (!(error instanceof TaskAccessError)) throw error;
    return `gets the error ${error.code}: ${error.message}`;
  }
}

test("managers and nodes send the frames that 0.30.0 sends", async () => {
  const lines: string[] = [];
  for (const [title, call] of Object.entries(CALLS)) {
    const recording = new Recording();
    const outcome = await outcomeOf(() => call(recording));
    lines.push(
      `# ${title}`,
      ...recording.manager.map((line) => `manager ${line}`),
      ...recording.node.map((line) => `node ${line}`),
      `manager ${outcome}`,
      "",
    );
  }
  const recorded = readFileSync(new URL("recorded-frames.txt", import.meta.url), "utf8");
  expect(lines.join("\n")).toBe(recorded);
});
