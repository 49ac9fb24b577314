import { createClient } from "@waggle/client";
import {
  type LocalNode,
  processSpec,
  SLEEPER,
  startSwarm,
  type TestSwarm,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, expect, test } from "vitest";

const WRITERS = 64;
/**
 * The managers are killed after this many acknowledged writes. Each writer has made some by then.
 */
const WRITES = 5 * WRITERS;

/** Names of services. */
interface Written {
  readonly tried: Set<string>;
  readonly acknowledged: Set<string>;
}

let swarm: TestSwarm;

beforeAll(async () => {
  swarm = await startSwarm({ managers: 3, workers: 0, logLevel: "info" });
});

afterAll(() => swarm.stop());

/** Creates services with unique names, one after the other, until its manager is gone. */
async function write(manager: LocalNode, writer: number, written: Written): Promise<void> {
  // Each connection handles one request at a time.
  const client = createClient({ socketPath: manager.socketPath });
  for (let number = 1; manager.pid !== undefined; number += 1) {
    const name = `writer-${writer}-${number}`;
    written.tried.add(name);
    const spec = processSpec(name, SLEEPER, { replicas: 0 });
    await client.services.create(spec).then(
      () => written.acknowledged.add(name),
      () => undefined,
    );
  }
  client.close();
}

test("kill -9 of all managers with 64 active writers loses no acknowledged write", async () => {
  const written: Written = { tried: new Set(), acknowledged: new Set() };
  const { tried, acknowledged } = written;
  const writers = Array.from({ length: WRITERS }, (_, at) =>
    write(swarm.managers[at % swarm.managers.length]!, at, written),
  );
  await waitUntil(
    `${WRITES} acknowledged writes`,
    () => (acknowledged.size >= WRITES ? true : undefined),
    { describe: () => Promise.resolve(`${acknowledged.size} of them`) },
  );
  await Promise.all(swarm.managers.map((manager) => swarm.kill(manager)));
  await Promise.all(writers);
  // The managers were killed during writes, so some writers got no answer to their last one.
  expect(tried.size).toBeGreaterThan(acknowledged.size);

  await Promise.all(swarm.managers.map((manager) => manager.start()));
  await swarm.leader();
  for (const manager of swarm.managers) {
    const services = await manager.client.services.list();
    const names = new Set(services.map((service) => service.Spec.Name));
    expect([...acknowledged].filter((name) => !names.has(name))).toEqual([]);
    expect([...names].filter((name) => !tried.has(name))).toEqual([]);
  }
});
