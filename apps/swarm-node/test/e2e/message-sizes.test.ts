// Requests and responses of any size arrive whole through each kind of connection to a real
// manager, however the network cuts them. The follower forwards each change to the leader.
import { once } from "node:events";
import { mkdir, writeFile } from "node:fs/promises";
import { request as requestHttp, type IncomingMessage } from "node:http";
import { request as requestHttps } from "node:https";
import { type AddressInfo, connect, createServer, type NetConnectOpts } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { setImmediate as nextTurn } from "node:timers/promises";
import { type Client, createClient, type ServiceJson } from "@waggle/client";
import * as contexts from "@waggle/client/internal";
import { createRemoteClient, Ssh, TlsMachine } from "@waggle/client/internal/machines";
import {
  type LocalNode,
  processSpec,
  startSwarm,
  swarmNodeProgram,
  type TestSwarm,
} from "@waggle/local-swarm/testing";
import * as fc from "fast-check";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { acceptInvitation } from "../../src/remote/accept-invitation.ts";
import { runInProcess } from "./command-in-process.ts";

const FLAGS = ["--engine=none", "--user-addr=0", "--dashboard-addr=0", "--dashboard-https-addr=0"];
const KIB = 1_024;

let swarm: TestSwarm;
let leader: LocalNode;
let follower: LocalNode;
let credentials: ReturnType<typeof contexts.readCredentials>;
/** The sizes of the pieces that the proxies send. */
let pieces = [KIB];

beforeAll(async () => {
  swarm = await startSwarm({ managers: 2, workers: 0, flags: FLAGS, logLevel: "info" });
  leader = await swarm.leader();
  follower = swarm.managers.find((manager) => manager !== leader)!;
  const invitation = await runInProcess(leader, "user", "add", "ada", "--role=admin");
  const env = { XDG_CONFIG_HOME: swarm.directory };
  const io = { out: () => undefined, err: () => undefined, signal: new AbortController().signal };
  await acceptInvitation("ada", invitation.trim(), [], { ...io, env });
  credentials = contexts.readCredentials(contexts.credentialsFolder("ada", env));
});
afterAll(() => swarm.stop());

/** Checks messages of sizes up to `bytesMax`, many of them near the sizes of common buffers. */
function forAllSizes(bytesMax: number, check: (bytes: number) => Promise<void>): Promise<void> {
  const sizes = fc.oneof(
    fc.nat(100),
    fc.integer({ min: 16 * KIB - 300, max: 16 * KIB + 300 }),
    fc.integer({ min: 64 * KIB - 300, max: 64 * KIB + 300 }),
    fc.nat(bytesMax),
  );
  const cuts = fc.array(fc.integer({ min: 1, max: 40_000 }), { minLength: 1, maxLength: 8 });
  const property = fc.property(sizes, cuts, (bytes, cut) => {
    pieces = cut;
    return check(bytes);
  });
  const examples = [0, 20_000, 50_000, bytesMax].map((bytes): [number, number[]] => [
    bytes,
    [bytesMax],
  ]);
  return fc.assert(property, { examples, numRuns: 16, endOnFailure: true });
}

/** The pieces double after each round. Those of an even size arrive together with the next. */
async function* cut(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  for await (const chunk of chunks) {
    for (let [at, count] = [0, 0]; at < chunk.length; count++) {
      const size = pieces[count % pieces.length]! * 2 ** Math.floor(count / pieces.length);
      yield chunk.subarray(at, (at += size));
      if (size % 2 === 1) await nextTurn();
    }
  }
}

/** Starts a proxy that cuts both directions. It listens at `path`, or resolves to its port. */
async function startProxy(target: NetConnectOpts, path?: string): Promise<number> {
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (near) => {
    const far = connect({ ...target, allowHalfOpen: true }).setNoDelay();
    void Promise.allSettled([pipeline(near, cut, far), pipeline(far, cut, near)]);
  });
  await once(server.listen(path ? { path } : { host: "127.0.0.1", port: 0 }), "listening");
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

async function proxySocket({ socketPath }: LocalNode): Promise<string> {
  const path = join(swarm.directory, "proxy.sock");
  await startProxy({ path: socketPath }, path);
  return path;
}

async function connectTls(): Promise<Client> {
  const { Managers: all } = await follower.client.users.whoAmI();
  const { host, port } = contexts.readTlsAddress(all[0]!);
  const address = contexts.readTlsAddress(`tls://127.0.0.1:${await startProxy({ host, port })}`);
  return createRemoteClient([new TlsMachine(address, credentials)]);
}

/** A script takes the place of `ssh`, and runs the real `dial-stdio`. */
async function connectSsh(): Promise<Client> {
  const bin = join(swarm.directory, "bin");
  const script = `#!/bin/sh\n[ "$1" = -G ] || exec "${swarmNodeProgram().join('" "')}" dial-stdio\n`;
  await mkdir(bin);
  await writeFile(join(bin, "ssh"), script, { mode: 0o755 });
  const env = { HOME: swarm.directory, PATH: bin, WAGGLE_SOCKET: await proxySocket(follower) };
  return createRemoteClient([new Ssh(contexts.readSshAddress("ssh://follower"), env, "never")]);
}

/** Text in which no part repeats. */
const textOfSize = (bytes: number): string =>
  Array.from({ length: bytes / 8 + 1 }, (_, at) => String(at).padStart(8, "."))
    .join("")
    .slice(0, bytes);

test.each<[string, () => Promise<Client>]>([
  ["the leader's socket", async () => createClient({ socketPath: await proxySocket(leader) })],
  ["a follower's socket", async () => createClient({ socketPath: await proxySocket(follower) })],
  ["TLS", connectTls],
  ["SSH", connectSsh],
])("a config is stored and read through %s", async (_, open) => {
  const client = await open();
  onTestFinished(() => client.close());
  // In base64, the largest config has 1,365,332 bytes.
  await forAllSizes(1_365_330, async (bytes) => {
    const Data = Buffer.from(textOfSize(Math.floor(bytes * 0.75) + 1)).toString("base64");
    const { ID: id } = await client.configs.create({ Name: `site-${crypto.randomUUID()}`, Data });
    expect((await client.configs.inspect(id)).Spec.Data === Data).toBe(true);
    await client.configs.remove(id);
  });
});

async function askUserLink(): Promise<string> {
  const client = await connectTls();
  return client.swarm.dashboardLink().finally(() => client.close());
}

test.each<[string, () => Promise<string>]>([
  ["on loopback", () => follower.client.swarm.dashboardLink()],
  ["for users", askUserLink],
])("a service is changed and read through the dashboard %s", async (_, askLink) => {
  const link = new URL(await askLink());
  const port = await startProxy({ host: link.hostname, port: Number(link.port) });
  const headers = { Authorization: `Bearer ${link.hash.replace("#token=", "")}` };
  const options = { host: "127.0.0.1", port, headers, agent: false, rejectUnauthorized: false };
  const send = async (method: string, path: string, body?: object): Promise<string> => {
    const request = link.protocol === "https:" ? requestHttps : requestHttp;
    const sent = request({ ...options, method, path }).end(JSON.stringify(body));
    const [response] = (await once(sent, "response")) as [IncomingMessage];
    const answer = await text(response);
    expect(response.statusCode, answer.slice(0, 200)).toBe(200);
    return answer;
  };
  const spec = processSpec(`web-${port}`, ["true"], { replicas: 0 });
  const path = `/api/services/${(await leader.client.services.create(spec)).ID}`;
  const read = async () => JSON.parse(await send("GET", path)) as ServiceJson;
  await forAllSizes(390_000, async (bytes) => {
    const note = textOfSize(bytes);
    const parts = note.match(/.{1,100000}/g) ?? [];
    const Labels = Object.fromEntries(parts.entries());
    const update = `${path}/update?version=${(await read()).Version.Index}`;
    await send("POST", update, { ...spec, Labels });
    expect(Object.values((await read()).Spec.Labels).join("") === note).toBe(true);
  });
});
