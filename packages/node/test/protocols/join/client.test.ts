import { type Connection, TransportError } from "@waggle/transport";
import { createMemoryNetwork } from "@waggle/transport/memory";
import { describe, expect, it } from "vitest";
import { type JoinOptions, requestJoin } from "../../../src/protocols/join/client.ts";
import {
  decodeJoinMessage,
  encodeJoinMessage,
  type JoinMessage,
} from "../../../src/protocols/join/messages.ts";
import { frameReader } from "../../support/memory-pair.ts";
import { ACCEPTED_MANAGER, ACCEPTED_WORKER, JOIN } from "./messages.ts";

const FINGERPRINT = "f".repeat(50);

type Answers = (heard: JoinMessage, connection: Connection) => JoinMessage | undefined;

/**
 * Simulated managers by host name. All listen on port 1 and name the swarm of the token, unless
 * `identify` differs.
 */
async function setup(
  managers: Readonly<Record<string, Answers>>,
  identify: Answers = () => ({ type: "identity", fingerprint: FINGERPRINT }),
) {
  const network = createMemoryNetwork();
  const heard: string[] = [];
  for (const [host, answer] of Object.entries(managers)) {
    const serve = async (connection: Connection): Promise<void> => {
      const read = frameReader(connection);
      for (let frame = await read(); frame !== undefined; frame = await read()) {
        const message = decodeJoinMessage(frame);
        if (message.type !== "identify") heard.push(`${host}: ${message.type}`);
        const reply = (message.type === "identify" ? identify : answer)(message, connection);
        if (reply !== undefined) await connection.send(encodeJoinMessage(reply));
      }
    };
    await network.transport(host).listen({
      address: { host, port: 1 },
      onConnection: (connection) => {
        serve(connection).catch(() => undefined);
      },
    });
  }
  const joiner = network.transport("joiner");
  const abort = new AbortController();
  const options = (...hosts: string[]): JoinOptions => ({
    now: Date.now,
    remotes: hosts.map((host) => ({ host, port: 1 })),
    dial: (to, signal) => joiner.dial(to, { protocol: "join/1", signal }),
    request: {
      availability: "active",
      hostname: "machine",
      address: "10.0.0.9:2377",
      stateVersion: 20,
      certificateRequest: "request",
    },
    token: { fingerprint: FINGERPRINT, secret: "s".repeat(25) },
    signal: abort.signal,
  });
  return { network, heard, options, abort, connectionEnds: () => network.stats().connectionEnds };
}

const cut: Answers = (_message, connection) => {
  connection.destroy();
  return undefined;
};
const accept: Answers = () => ACCEPTED_WORKER;
const redirectTo =
  (address: string): Answers =>
  () => ({ type: "redirect", address });
const refuse =
  (code: string, message = "no"): Answers =>
  () => ({ type: "refused", code, message });

describe("requestJoin", () => {
  it("sends its data and returns the manager's answer", async () => {
    const messages: JoinMessage[] = [];
    const { options, connectionEnds } = await setup({
      a: (message) => {
        messages.push(message);
        return ACCEPTED_WORKER;
      },
    });
    const join = await requestJoin(options("a"));
    expect(join.answer).toEqual(ACCEPTED_WORKER);
    expect(messages).toEqual([JOIN]);
    await join.close();
    expect(connectionEnds()).toBe(0);
  });

  it("follows a redirect to the leader", async () => {
    const { options, heard } = await setup({ a: redirectTo("b:1"), b: accept });
    const join = await requestJoin(options("a"));
    expect(heard).toEqual(["a: join", "b: join"]);
    await join.close();
  });

  it("follows only a limited number of redirects", async () => {
    const { options, heard, connectionEnds } = await setup({
      a: redirectTo("b:1"),
      b: redirectTo("a:1"),
    });
    await expect(requestJoin(options("a"))).rejects.toMatchObject({ code: "unavailable" });
    expect(heard.length).toBeLessThanOrEqual(6);
    expect(connectionEnds()).toBe(0);
  });

  it("tries the next manager after a redirect to an unreachable address", async () => {
    const { options } = await setup({
      a: redirectTo("no address"),
      b: redirectTo("gone:1"),
      c: accept,
    });
    const join = await requestJoin(options("a", "b", "c"));
    await join.close();
  });

  it("tries the next manager if one does not answer, and throws the last error", async () => {
    const { options, heard } = await setup({ b: refuse("unavailable", "no leader"), c: accept });
    const join = await requestJoin(options("a", "b", "c"));
    expect(heard).toEqual(["b: join", "c: join"]);
    await join.close();
    await expect(requestJoin(options("b", "a"))).rejects.toMatchObject({
      name: "NodeError",
      code: "unavailable",
      message: expect.stringContaining("no manager answers at a:1") as string,
    });
  });

  it("does not try other managers after a final refusal", async () => {
    const { options, heard } = await setup({ a: refuse("invalid-argument", "bad"), b: accept });
    await expect(requestJoin(options("a", "b"))).rejects.toMatchObject({
      code: "invalid-argument",
      message: "bad",
    });
    expect(heard).toEqual(["a: join"]);
  });

  it("treats a refusal with an unknown code as temporary", async () => {
    const { options } = await setup({ a: refuse("no-leader", "wait") });
    await expect(requestJoin(options("a"))).rejects.toMatchObject({
      code: "unavailable",
      message: "wait",
    });
  });

  it("reports a wrong token if the manager does not accept it", async () => {
    const { options } = await setup({});
    const dial = (): Promise<never> =>
      Promise.reject(new TransportError("unauthenticated", "no such key"));
    await expect(requestJoin({ ...options("a"), dial })).rejects.toMatchObject({
      code: "bad-token",
      message: expect.stringMatching(
        /^invalid join token: a:1 did not accept it\. .*join-token/,
      ) as string,
    });
  });

  it("does not blame the token for a handshake of TLS that breaks off", async () => {
    const given = (await setup({})).options("a");
    const dial = (): Promise<never> => Promise.reject(new TransportError("broken", "reset"));
    const token = { ...given.token, pinsAuthority: true };
    await expect(requestJoin({ ...given, token, dial })).rejects.toMatchObject({
      code: "unavailable",
      message: expect.stringContaining("try again") as string,
    });
  });

  it("sends nothing about this machine to another swarm than that of the token", async () => {
    const { options, heard, connectionEnds } = await setup({ a: accept }, () => ({
      type: "identity",
      fingerprint: "0".repeat(50),
    }));
    await expect(requestJoin(options("a"))).rejects.toMatchObject({
      code: "bad-token",
      message: expect.stringContaining("a manager of another swarm than the token names") as string,
    });
    expect(heard).toEqual([]);
    expect(connectionEnds()).toBe(0);
  });

  it("names the upgrade step at a manager of 0.0.0, which cannot name its swarm", async () => {
    const { options, heard } = await setup({ a: () => ACCEPTED_WORKER }, () => ({
      type: "refused",
      code: "protocol",
      message: "invalid join message",
    }));
    await expect(requestJoin(options("a"))).rejects.toThrow("Update all machines to 0.30.0 first");
    expect(heard).toEqual([]);
  });

  it("needs at least one address", async () => {
    const { options } = await setup({});
    await expect(requestJoin(options())).rejects.toMatchObject({ code: "invalid-argument" });
  });

  it.each<[string, Answers]>([
    ["closes the connection", (_message, connection) => void connection.close()],
    ["crashes", cut],
    ["sends invalid data", (_message, connection) => void connection.send(Buffer.from("garbage"))],
    ["sends an unexpected message", () => ({ type: "complete" })],
  ])("throws its own error if the manager %s, and closes the connection", async (_what, answer) => {
    const { options, connectionEnds } = await setup({ a: answer });
    await expect(requestJoin(options("a"))).rejects.toMatchObject({
      name: "NodeError",
      code: expect.stringMatching(/^(unavailable|protocol)$/) as string,
    });
    expect(connectionEnds()).toBe(0);
  });

  it("fails after its timeout, and tries no other manager", async () => {
    const asked = Promise.withResolvers<undefined>();
    const { options, abort, heard, connectionEnds } = await setup({
      a: () => {
        asked.resolve(undefined);
        return undefined;
      },
      b: accept,
    });
    const join = requestJoin(options("a", "b"));
    await asked.promise;
    abort.abort();
    await expect(join).rejects.toMatchObject({
      name: "NodeError",
      code: "timeout",
      message: expect.stringContaining("Timeout was reached before node joined") as string,
    });
    expect(heard).toEqual(["a: join"]);
    expect(connectionEnds()).toBe(0);
  });
});

describe("an accepted join of a manager", () => {
  const acceptThen =
    (then: Answers): Answers =>
    (message, connection) =>
      message.type === "join" ? ACCEPTED_MANAGER : then(message, connection);

  it("is complete when the manager confirms it", async () => {
    const { options, heard } = await setup({ a: acceptThen(() => ({ type: "complete" })) });
    const join = await requestJoin(options("a"));
    expect(await join.ready()).toBe("complete");
    expect(heard).toEqual(["a: join", "a: ready"]);
    await join.close();
  });

  it("fails with the manager's reason if it refuses", async () => {
    const { options } = await setup({ a: acceptThen(refuse("invalid-argument", "out of reach")) });
    const join = await requestJoin(options("a"));
    await expect(join.ready()).rejects.toMatchObject({
      code: "invalid-argument",
      message: "out of reach",
    });
  });

  it.each<[string, Answers]>([
    ["closes the connection", (_message, connection) => void connection.close()],
    ["crashes", cut],
  ])(
    "is lost, not refused, if the manager %s, because it may have added this node",
    async (_what, then) => {
      const { options } = await setup({ a: acceptThen(then) });
      const join = await requestJoin(options("a"));
      expect(await join.ready()).toBe("lost");
    },
  );

  it("is lost after a timeout", async () => {
    const { options, abort } = await setup({ a: acceptThen(() => undefined) });
    const join = await requestJoin(options("a"));
    abort.abort();
    expect(await join.ready()).toBe("lost");
    await join.close();
  });

  it("fails if the connection ended before `ready` was sent", async () => {
    const connections: Connection[] = [];
    const { options } = await setup({
      a: (_message, connection) => {
        connections.push(connection);
        return ACCEPTED_MANAGER;
      },
    });
    const join = await requestJoin(options("a"));
    connections[0]!.destroy();
    await connections[0]!.closed;
    await Promise.resolve();
    await expect(join.ready()).rejects.toMatchObject({ name: "NodeError", code: "unavailable" });
  });
});
