import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { runRollback } from "../../src/deploy/run.ts";
import { expect, onTestFinished, test } from "vitest";
import type { Client } from "@waggle/client";
import { messageOf } from "../../src/errors.ts";

const ROUTE = { Stack: "shop", ServiceID: "s", ServiceName: "web", Host: "shop.localhost" };

/** Resolves to what follows a deployment without changes, with its error. */
async function deploy({
  takenOn = "",
  replicas = 1,
  hasTask = true,
  isRouteClosed = false,
  listens = true,
  rangeOf = 0,
  status = 200,
  isCut = false,
}) {
  // It stands for the node b.
  const server = createServer(({ url }, response) => {
    if (url !== "/") response.end("ok\n");
    else if (isCut) response.destroy();
    else response.writeHead(status).end("<h1>Cannot select database</h1>");
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  const port = listens ? (server.address() as AddressInfo).port : 1;
  const taken = [{ Kind: "port", Subject: `${port}/tcp`, Message: "another program uses it" }];
  const route = { ...ROUTE, URL: `http://shop.localhost:${port}`, Problems: [] };
  const answer = (value: unknown) => () => Promise.resolve(value);
  const Revision = { Number: 1, State: "deployed" };
  const Spec = { Name: "web", Mode: { Replicated: { Replicas: replicas } } };
  const Ports = [{ PublishedPort: port, TargetPort: 80, Protocol: "tcp" }];
  for (let at = 0; at < rangeOf; at++) {
    Ports.push({ PublishedPort: 2000 + at, TargetPort: 2000 + at, Protocol: "udp" });
    if (at === 5 || at === 9) taken.push({ ...taken[0]!, Subject: `${2000 + at}/udp` });
  }
  const nodes = ["a", "b"].map((Hostname, at) => ({
    ID: Hostname,
    Spec: {},
    Description: { Hostname },
    Status: { Addr: `127.0.0.${2 - at}`, Conditions: takenOn.includes(Hostname) ? taken : [] },
  }));
  const client = {
    stacks: {
      plan: answer({ Version: 1, Changes: [], Warnings: [] }),
      deploy: answer(Revision),
      inspect: answer({ Revision, Services: [] }),
    },
    services: { list: answer([{ ID: "s", Spec, Endpoint: { Ports } }]) },
    variables: { values: () => Promise.resolve({}) },
    tasks: {
      list: answer(hasTask ? [{ ServiceID: "s" }] : []),
      logs: () => [{ text: "GET / 500" }],
    },
    nodes: { list: answer(nodes) },
    routes: { list: answer([{ ...route, IsClosed: isRouteClosed }]) },
  } as unknown as Client;
  let printed = "";
  const print = (text: string) => void (printed += text);
  const io = { out: print, err: print, env: {}, signal: AbortSignal.any([]) };
  const flags = { yes: true, dryRun: false, detach: false, force: false, withData: false };
  await runRollback(client, "shop", flags, io).catch((error: unknown) =>
    print(`error: ${messageOf(error)}`),
  );
  return printed.replaceAll(`:${port}`, ":PORT");
}

test("a port that is taken on one node is shown with the address of another", async () => {
  const printed = await deploy({ takenOn: "a" });
  expect(printed).toContain("web answers at http://127.0.0.1:PORT/, but not on a: another program");
  expect(printed).toContain("web answers at http://shop.localhost:PORT\n");
  expect(printed).not.toMatch(/error|Warning/);
});

test("a node that does not answer this machine is named, and another is shown", async () => {
  const printed = await deploy({});
  expect(printed).toContain(
    "answers at http://127.0.0.1:PORT/, and is published on every other node",
  );
  expect(printed).toMatch(/^Warning: port \d+ of a \(127.0.0.2\)/m);
});

test("what does not answer this machine is only published, which is no failure", async () => {
  const printed = await deploy({ listens: false });
  expect(printed).toContain("web is published at http://shop.localhost:PORT\n");
  expect(printed).not.toMatch(/answers at|error/);
});

test("a request that fails is a warning with its reason, and no answer", async () => {
  const printed = await deploy({ takenOn: "a", isCut: true });
  for (const url of ["http://127.0.0.1:PORT", "http://shop.localhost:PORT"]) {
    expect(printed).toContain(`web is published at ${url}`);
    expect(printed).toContain(`Warning: ${url}/ gave no answer (ECONNRESET). Fix: `);
  }
  expect(printed).not.toMatch(/answers at|error/);
});

test.each([
  [{ takenOn: "ab" }, /answers at http:..127/, "web"],
  [{ isRouteClosed: true }, /answers at http:..shop/, "http://shop.localhost:PORT"],
  [{ hasTask: false }, /answers at/, "web, http://shop.localhost:PORT"],
])("with %j, the command fails", async (state, claim, silent) => {
  const printed = await deploy(state);
  expect(printed).not.toMatch(claim);
  expect(printed).toContain(`error: shop is deployed, but there is no answer from ${silent}.`);
});

test("a service at scale 0 does not answer, which is no failure", async () => {
  expect(await deploy({ replicas: 0, hasTask: false })).not.toMatch(/answers at|error/);
});

test.each([
  ["", [":2000-2199/udp"]],
  ["a", [":2005,2009/udp", ":2000-2004,2006-2008,2010-2199/udp"]],
])("a range has one line, and one for the ports that are taken on %j", async (takenOn, ranges) => {
  expect((await deploy({ rangeOf: 200, takenOn })).match(/:\S+udp/g)).toEqual(ranges);
});

test("a server error is a warning, with the page's text and the task's output", async () => {
  const printed = await deploy({ takenOn: "a", status: 500 });
  for (const url of ["http://127.0.0.1:PORT/", "http://shop.localhost:PORT"]) {
    expect(printed).toContain(`web answers with status 500 at ${url}`);
    expect(printed).toContain(
      `Warning: web fails at ${url} with server error 500: Cannot select database\n`,
    );
  }
  expect(printed.match(/GET \/ 500/g)).toHaveLength(1);
  expect(printed).not.toContain("error: ");
  expect(await deploy({ takenOn: "a", status: 404 })).not.toContain("Warning");
});
