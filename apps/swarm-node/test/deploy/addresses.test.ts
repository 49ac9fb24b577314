import { runRollback } from "../../src/deploy/run.ts";
import { expect, test } from "vitest";
import type { Client } from "@waggle/client";
import { messageOf } from "../../src/errors.ts";

const TAKEN = [{ Kind: "port", Subject: "8080/tcp", Message: "another program uses it" }];
const ROUTE = { Stack: "shop", ServiceID: "s", ServiceName: "web", URL: "http://shop.test" };

/** Resolves to what follows a deployment without changes, with its error. */
async function deploy({ takenOn = "", replicas = 1, hasTask = true, isRouteClosed = false }) {
  const answer = (value: unknown) => () => Promise.resolve(value);
  const Revision = { Number: 1, State: "deployed" };
  const Spec = { Name: "web", Mode: { Replicated: { Replicas: replicas } } };
  const Ports = [{ PublishedPort: 8080, TargetPort: 80, Protocol: "tcp" }];
  const nodes = ["a", "b"].map((Hostname, at) => ({
    Description: { Hostname },
    Status: { Addr: `10.0.0.${at + 1}`, Conditions: takenOn.includes(Hostname) ? TAKEN : [] },
  }));
  const client = {
    stacks: {
      plan: answer({ Version: 1, Changes: [], Warnings: [] }),
      deploy: answer(Revision),
      inspect: answer({ Revision, Services: [] }),
    },
    services: { list: answer([{ ID: "s", Spec, Endpoint: { Ports } }]) },
    tasks: { list: answer(hasTask ? [{ ServiceID: "s" }] : []) },
    nodes: { list: answer(nodes) },
    routes: { list: answer([{ ...ROUTE, Problems: [], IsClosed: isRouteClosed }]) },
  } as unknown as Client;
  let printed = "";
  const print = (text: string) => void (printed += text);
  const io = { out: print, err: print, env: {}, signal: AbortSignal.any([]) };
  const flags = { yes: true, dryRun: false, detach: false, force: false, withData: false };
  await runRollback(client, "shop", flags, io).catch((error: unknown) =>
    print(`error: ${messageOf(error)}`),
  );
  return printed;
}

test("a port that is taken on one node is shown with the address of another", async () => {
  const printed = await deploy({ takenOn: "a" });
  expect(printed).toContain("web answers at http://10.0.0.2:8080/, but not on a: another program");
  expect(printed).not.toContain("error");
});

test.each([
  [{ takenOn: "ab" }, /answers at http:..10/, "web"],
  [{ isRouteClosed: true }, /answers at http:..shop/, "http://shop.test"],
  [{ hasTask: false }, /answers at/, "web, http://shop.test"],
])("with %j, the command fails", async (state, claim, silent) => {
  const printed = await deploy(state);
  expect(printed).not.toMatch(claim);
  expect(printed).toContain(`error: shop is deployed, but there is no answer from ${silent}.`);
});

test("a service at scale 0 does not answer, which is no failure", async () => {
  expect(await deploy({ replicas: 0, hasTask: false })).not.toMatch(/answers at|error/);
});
