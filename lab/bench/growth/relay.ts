import { once } from "node:events";
import { createServer, get, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { createRelay, type Route } from "@waggle/relay";
import { allPids, statusOf } from "../../support/processes.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import type { Subject, Work } from "./subject.ts";

const HOST = "127.0.0.1";
/** A constant step repeats its call this often, because Linux counts CPU time in steps of 10 ms. */
const CALLS = 300;

export const relay: Subject = {
  name: "relay",
  unit: "routes",
  size: 500,
  async run(size, meter) {
    await using opened = new AsyncDisposableStack();
    const server = opened.use(createServer((_request, response) => response.end()));
    await once(server.listen(0, HOST), "listening");
    const address = { host: HOST, port: (server.address() as AddressInfo).port };
    const relay = await createRelay({ directory: await temporaryFolder(opened) });
    opened.defer(() => relay.close({ keep: false }));
    const listeners = [
      { id: "http", serves: "http", protocol: "tcp", host: HOST, port: 0, pool: "" } as const,
    ];
    await relay.replaceAll({ listeners, targets: [], peers: [] });
    const routeAt = (at: number): Route => ({
      id: `r${at}`,
      host: `s${at}.test`,
      pool: `p${at}`,
      tls: false,
    });
    const targetAt = (at: number) =>
      ({ id: `t${at}`, protocol: "tcp", pool: `p${at}`, ready: true, address }) as const;
    const all = [...Array(size).keys()];
    const state = { listeners, routes: all.map(routeAt), targets: all.map(targetAt), peers: [] };
    await meter.measure(
      "replaceAll",
      withRelay(1, () => relay.replaceAll(state)),
    );
    const request = async (at: number): Promise<void> => {
      const options = { host: HOST, port: relay.portOf("http"), headers: { Host: `s${at}.test` } };
      const [response] = (await once(get(options), "response")) as [IncomingMessage];
      if (response.statusCode !== 200) throw new Error(`the relay says ${response.statusCode}`);
      await response.toArray();
    };
    const one = { rounds: 2, isConstant: true };
    await meter.measure(
      "one route changes, and gets a request",
      withRelay(CALLS, async (call) => {
        await relay.apply({ routes: { put: [{ ...routeAt(call % size), holdMs: call + 1 }] } });
        await request(call % size);
      }),
      one,
    );
    await meter.measure(
      "one target changes",
      withRelay(CALLS, (call) =>
        relay.apply({ targets: { put: [{ ...targetAt(0), ready: call % 2 === 1 }] } }),
      ),
      one,
    );
  },
};

/** Repeats a call, and counts the CPU time of the relay's processes too. */
function withRelay(calls: number, call: (number: number) => Promise<void>): Work {
  return async () => {
    const startMs = familyCpuMs();
    for (let number = 0; number < calls; number++) await call(number);
    return { cpuMs: familyCpuMs() - startMs };
  };
}

/** Of this process and its running descendants. */
function familyCpuMs(): number {
  const processes = allPids().flatMap((pid) => statusOf(pid) ?? []);
  const family = processes.filter(({ pid }) => pid === process.pid);
  for (const { pid } of family) family.push(...processes.filter(({ parent }) => parent === pid));
  return family.reduce((sum, { cpuMs }) => sum + cpuMs, 0);
}
