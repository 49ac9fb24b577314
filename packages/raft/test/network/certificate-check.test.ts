import { execSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createMemoryStore } from "@waggle/raft-storage/memory";
import { createTlsTransport } from "@waggle/transport/tls";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { createAddressBook, createPeerTransport, createRaftNode, nodeId } from "../../src/index.ts";
import { withCertificateCheck } from "../../src/network/certificate-check.ts";
import { encodeHello } from "../../src/network/frames.ts";
import { Register, text } from "../register.ts";

const listen = { host: "127.0.0.1", port: 0 };
const certificateName = (id: number) => `member-${id}`;
const pageOf = (from: number) => text(JSON.stringify({ from, to: 1, addresses: [[from, listen]] }));

describe("certificateName", { tags: ["openssl"] }, () => {
  let cwd = "";
  beforeAll(() => {
    cwd = mkdtempSync(join(tmpdir(), "raft-tls-"));
    const page = readFileSync(new URL("../../docs/tls.md", import.meta.url), "utf8");
    execSync(/```sh\n([^`]+)/u.exec(page)![1]!, { cwd, stdio: "pipe" });
  });
  afterAll(() => rmSync(cwd, { recursive: true }));

  function tlsOf(id: number) {
    const pem = (name: string) => readFileSync(join(cwd, name), "utf8");
    const credentials = {
      certificate: pem(`${id}.pem`),
      key: pem(`${id}.key`),
      roots: [pem("root.pem")],
    };
    const tls = createTlsTransport({ credentials });
    onTestFinished(() => tls.close());
    return tls;
  }

  async function start(id: number, known = {}) {
    const addresses = createAddressBook(nodeId(id), known);
    const transport = createPeerTransport({
      transport: tlsOf(id),
      listen,
      addresses,
      certificateName,
    });
    const logger = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() };
    const core = id === 1 ? { bootstrap: { voters: [nodeId(1)] } } : {};
    const parts = { storage: createMemoryStore(), stateMachine: new Register() };
    const node = await createRaftNode({ id: nodeId(id), core, transport, logger, ...parts });
    onTestFinished(() => node.stop());
    return { node, addresses, transport, logger, address: transport.address! };
  }

  it("lets members with their own certificates use all protocols", async () => {
    const first = await start(1);
    const { node } = await start(2, { 1: first.address });
    await first.node.addLearner(node.id);
    await node.submit(text("a"));
    expect((await node.addLearner(nodeId(3))).learners).toEqual([2, 3]);
  });

  it.each(["raft/1", "raft-snapshot/1", "raft-forward/1", "raft-members/1"])(
    "keeps 2 from speaking as 3 in %s",
    async (protocol) => {
      const { address, logger } = await start(1);
      const connection = await tlsOf(2).dial(address, { protocol });
      await connection.send(encodeHello({ from: nodeId(3), to: nodeId(1) }));
      await connection.closed;
      const message = "member 3 needs a TLS certificate for member-3, but showed DNS:member-2";
      expect(logger.warn.mock.lastCall?.[1]).toMatchObject({ error: { message } });
    },
  );

  it("keeps 2 from announcing an address as 3", async () => {
    const { address, addresses } = await start(1);
    const connection = await tlsOf(2).dial(address, { protocol: "raft-addresses/1" });
    await connection.send(pageOf(3));
    await connection.closed;
    expect(addresses.get(3)).toBeUndefined();
  });

  it.each([2, 3])("keeps 2 from answering as 3 when it is dialled as %i", async (dialled) => {
    const ended = vi.fn();
    const { address } = await tlsOf(2).listen({
      address: listen,
      onConnection: (connection) => {
        connection.send(pageOf(3)).catch(() => undefined);
        void connection.closed.then(ended);
      },
    });
    const { addresses, transport } = await start(1, { [dialled]: address });
    await expect.poll(() => ended, { timeout: 10_000 }).toHaveBeenCalled();
    expect(addresses.get(3)).not.toEqual(listen);
    addresses.set(3, address);
    const call = transport.dial(nodeId(3), "raft/1", new AbortController());
    await expect(call).rejects.toThrow("but showed DNS:member-2");
  });
});

it.each([undefined, { problem: "untrusted", certificate: { checkHost: String } }])(
  "the peer %j is no member",
  (peer) => {
    const connection = withCertificateCheck({ peer } as never, certificateName);
    expect(() => connection.checkMember?.(nodeId(1))).toThrow("no valid one");
  },
);
