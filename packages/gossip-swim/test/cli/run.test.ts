import { expect, onTestFinished, test } from "vitest";
import { runAgent } from "../../src/cli/run.ts";
import { eventually, openSockets } from "../node/open-sockets.ts";

/** Runs the command with the arguments of a text, and keeps what it prints. */
function run(text: string, ...commands: string[]) {
  const out: string[] = [];
  const err: string[] = [];
  const stop = new AbortController();
  const status = runAgent(text.split(" "), {
    out: (line) => out.push(line),
    err: (line) => err.push(line),
    // eslint-disable-next-line @typescript-eslint/require-await -- a port wants it so
    commands: (async function* () {
      yield* commands;
    })(),
    stop: stop.signal,
  });
  onTestFinished(async () => {
    stop.abort();
    await status;
  });
  const events = () => out.map((line) => JSON.parse(line) as Record<string, unknown>);
  const addressOf = async (): Promise<string> => {
    await eventually(() => out.length).toBeGreaterThan(0);
    return String(events()[0]?.["addr"]);
  };
  return { out, err, status, stop: () => stop.abort(), events, addressOf };
}

const key = Buffer.alloc(16).toString("base64");

test.each(["", " --serf", ` --key ${key} --label L`])(
  "members%s print each other's events as lines of JSON",
  async (mode) => {
    const a = run(`--bind 127.0.0.1:0 --name a --profile local --tag k=v${mode}`);
    const address = await a.addressOf();
    expect(a.events()).toEqual([
      { event: "join", name: "a", addr: address, incarnation: 1, tags: { k: "v" } },
    ]);
    const b = run(`--bind 127.0.0.1:0 --name b --profile local --join ${address}${mode}`);
    const addr = await b.addressOf();
    await eventually(() => a.events()).toContainEqual(
      expect.objectContaining({ event: "join", name: "b", addr }),
    );
    await eventually(() => b.events()).toContainEqual(
      expect.objectContaining({ event: "join", name: "a", tags: { k: "v" } }),
    );
    b.stop();
    expect(await b.status).toBe(0);
    await eventually(() => a.events()).toContainEqual(
      expect.objectContaining({ event: "leave", name: "b" }),
    );
    expect(a.events().map(({ event }) => event)).not.toContain("failed");
  },
);

test("lines of input change the tags; invalid lines get a message", async () => {
  const commands = ['{"tags":{"x":"1"}}', "hello", '{"tags":{"x":1}}'];
  const a = run("--bind 127.0.0.1:0 --name a --profile local --serf", ...commands);
  const address = await a.addressOf();
  await eventually(() => a.err.length).toBe(2);
  const b = run(`--bind 127.0.0.1:0 --name b --profile local --join ${address} --serf`);
  await eventually(() => b.events()).toContainEqual(
    expect.objectContaining({ name: "a", tags: { x: "1" } }),
  );
});

test("wrong usage exits with 2 and points to the help", async () => {
  for (const text of [
    "--bind 127.0.0.1",
    "--bind 127.0.0.1:0 --name a --key short",
    "--bind 127.0.0.1:0 --name a --join 127.0.0.1:0",
    `--bind 127.0.0.1:0 --name ${"a".repeat(200)}`,
    `--bind 127.0.0.1:0 --name a --label ${"a".repeat(300)}`,
    `--bind 127.0.0.1:0 --name a --tag x=${"a".repeat(600)}`,
  ]) {
    const { status, err } = run(text);
    expect(await status).toBe(2);
    expect(err.at(-1)).toBe("Try 'gossip-agent --help'.");
  }
  const { status, out } = run("--help");
  expect(await status).toBe(0);
  expect(out[0]).toMatch(/^gossip-agent: /);
});

test("exits with 1 and a message if the address is in use", async () => {
  const { address } = await openSockets();
  const { status, err } = run(`--bind ${address.host}:${address.port} --name a`);
  expect(await status).toBe(1);
  expect(err.join(" ")).toContain("Another process uses this port");
});

test("needs a key or --plaintext beyond loopback", async () => {
  const { status, err } = run("--bind 192.0.2.1:0 --name a");
  expect(await status).toBe(2);
  expect(err.join(" ")).toContain("give --key, or --plaintext");
});

test("exits with 1 and a message if the address is not local", async () => {
  const { status, err } = run("--bind 192.0.2.1:0 --name a --plaintext");
  expect(await status).toBe(1);
  expect(err.join(" ")).toContain("This machine does not have the address");
});

test.each([
  [`--key ${key}`, "--key AAECAwQFBgcICQoLDA0ODw==", "no key of this node decrypts the message"],
  [`--key ${key}`, "--profile lan", "the message is encrypted, but this node has no keys"],
  ["--profile lan", `--key ${key}`, "this node accepts only encrypted messages"],
  ["--label one", "--label two", "another label"],
])("a member that joins %s with %s is told why nobody answers", async (theirs, ours, why) => {
  const address = await run(`--bind 127.0.0.1:0 --name a ${theirs}`).addressOf();
  const b = run(`--bind 127.0.0.1:0 --name b --join ${address} ${ours}`);
  await eventually(() => b.err).toEqual([expect.stringContaining(why)]);
});

test("both sides report a second member with the same name once", async () => {
  const a = run("--bind 127.0.0.1:0 --name a --profile local");
  const address = await a.addressOf();
  const other = run(`--bind 127.0.0.1:0 --name a --profile local --join ${address}`);
  const otherAddress = await other.addressOf();
  const taken = (by: string) =>
    `gossip-agent: the node at ${by} also uses the name 'a'; names must be unique`;
  await eventually(() => other.err).toContain(taken(address));
  await eventually(() => a.err).toEqual([taken(otherAddress)]);
});

test("keeps running if no seed answers, and joins later", async () => {
  const { sockets, address } = await openSockets();
  await sockets.close();
  const seed = `${address.host}:${address.port}`;
  const a = run(`--bind 127.0.0.1:0 --name a --profile local --join ${seed}`);
  await eventually(() => a.err).toEqual([expect.stringContaining("Retrying")]);
  run(`--bind ${seed} --name b --profile local`);
  await eventually(() => a.events()).toContainEqual(
    expect.objectContaining({ event: "join", name: "b" }),
  );
});
