import type { Address } from "@waggle/relay";
import { expect, test } from "vitest";
import { SERVICE_ADDRESSES_MAX } from "../../../src/task-networks/limits.ts";
import { portVariables, serviceVariables } from "../../../src/task-networks/relay/variables.ts";
import { service, task, TCP_3000 } from "./samples.ts";

const targetPorts = [
  TCP_3000,
  { protocol: "udp", port: 3000 },
  { protocol: "tcp", port: 90 },
] as const;
const local = (_name: string, port: number): Address => ({ host: "127.0.0.1", port: port + 1 });
const byName = (host: string, port: number): Address => ({ host, port });
const known = (...names: string[]) => new Map(names.map((name) => [name, service(name)]));

test("a process behind a relay gets its local ports, whatever its spec says", () => {
  const relayed = task(["PORT=3000"], { targetPorts, relayNetworkIds: ["back"] });
  expect(portVariables(relayed, (port) => port + 1)).toEqual([
    "PORT=3001",
    "PORT_3000=3001",
    "PORT_90=91",
    "HOST=127.0.0.1",
  ]);
});

test("a process in a namespace gets the target ports that its spec does not set", () => {
  const variables = portVariables(task(["PORT=30{{.Task.Slot}}"], { targetPorts }), (port) => port);
  expect(variables).toEqual(["PORT_3000=3000", "PORT_90=90"]);
});

test("other services with ports get variables", () => {
  const services = known("self", "my-db").set(
    "worker",
    service("worker", { targetPorts: undefined }),
  );
  expect(serviceVariables(task([]), services, byName)).toEqual([
    "MY_DB_HOST=my-db",
    "MY_DB_PORT=3000",
    "MY_DB_ADDRESS=my-db:3000",
    "MY_DB_PORT_3000=3000",
  ]);
});

test("the number of services with variables is limited", () => {
  const names = Array.from({ length: SERVICE_ADDRESSES_MAX + 5 }, (_, at) => `s${at}`);
  const variables = serviceVariables(task([]), known(...names), local);
  expect(variables.filter((entry) => entry.includes("_HOST="))).toHaveLength(SERVICE_ADDRESSES_MAX);
});

test.each([
  [["LATE_ADDRESS=late:80"], ["LATE_ADDRESS=127.0.0.1:81"]],
  [
    ["LATE_HOST=Late", "LATE_PORT=80"],
    ["LATE_HOST=127.0.0.1", "LATE_PORT=81"],
  ],
  [["LATE_URL=http://late/a?b=c"], ["LATE_URL=http://127.0.0.1:81/a?b=c"]],
  [["DB_HOST=db"], ["DB_HOST=127.0.0.1", "DB_PORT=3001"]],
  [
    ["DB_PORT", "STORE_URL=postgres://db:secret@db:5432/db"],
    ["STORE_URL=postgres://db:secret@127.0.0.1:5433/db"],
  ],
  [["DB_ADDRESS=example.com:80", "OTHER_ADDRESS=late:80", "LATE_IMAGE=late:7"], []],
  [["DB_PORT", "LATE_HOST=late", "LATE_ADDRESS=late:70000", "LATE_URL=redis://late/0"], []],
])("%j becomes %j behind a relay", (env, expected) => {
  const services = env.some((entry) => entry.startsWith("DB_")) ? known("db") : known();
  expect(serviceVariables(task(env), services, local)).toEqual(expected);
});

test("variables that name services stay as they are in a namespace", () => {
  const env = ["DB_ADDRESS=db:3000", "LATE_URL=http://late/", "LATE_HOST=late", "LATE_PORT=1"];
  expect(serviceVariables(task(env), known("db"), byName)).toEqual([]);
});
