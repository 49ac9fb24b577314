import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { syncContextManagers } from "../../src/contexts/sync-managers.ts";
import { addToContext, contextOf, readContexts, urlsOf } from "../../src/contexts/store.ts";
import type { Client } from "../../src/index.ts";

const urls = (text: string) => text.split(" ").map((name) => `ssh://${name}`);

test.for([
  ["gets a promoted node", "a@1", "a@1 a@2", "a@3", "a@1 a@2"],
  ["loses a demoted one", "a@1 a@2", "a@2", "a@1", "a@2"],
  ["changes from a worker to the manager", "a@1", "a@2", "a@1", "a@2"],
  ["keeps an address that only the user knows", "a@vpn a@1", "a@1 a@2", "", "a@vpn a@1 a@2"],
  ["gets no second user for a host", "a@1 a@2", "a@1 b@2", "", "a@1 a@2"],
  ["stays if it has other names", "b@one", "a@1 a@2", "", "b@one"],
  ["ignores a label that is no address", "a@1", "a@1 -oProxyCommand=x", "", "a@1"],
] as const)("a context %s", async ([, before, managers, workers, after]) => {
  const env = { HOME: await mkdtemp(join(tmpdir(), "waggle-follow-")) };
  onTestFinished(() => rm(env.HOME, { recursive: true }));
  await addToContext(contextOf("shop", urls(before)), env);
  const list = ({ filters }: { filters: Record<string, string> }) => {
    const found =
      filters["role"] === "manager"
        ? urls(managers)
        : urls(workers).filter((url) => filters["node.label"] === `waggle.ssh=${url}`);
    return Promise.resolve(found.map((url) => ({ Spec: { Labels: { "waggle.ssh": url } } })));
  };
  await syncContextManagers("shop", { nodes: { list } } as unknown as Client, env);
  expect(urlsOf(readContexts(env).all[0]?.machines ?? [])).toEqual(urls(after));
});
