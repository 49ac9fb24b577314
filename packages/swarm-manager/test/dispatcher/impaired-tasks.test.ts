import type { NodeCondition, TaskState } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { NetworkDirectory } from "../../src/dispatcher/networks/network-directory.ts";
import { network, networkNode, networkTask, service } from "../support/network-samples.ts";
import { change, create, openStore } from "../support/open-store.ts";
import { idOf } from "../support/samples.ts";

test("an impaired task gets traffic only while its service has no other ready task", async () => {
  const store = openStore();
  await create(
    store,
    network("back"),
    service("web", { last: 9, networks: { back: [] } }),
    ...[1, 2].flatMap((n) => [
      networkNode(`n${n}`, n, "back"),
      networkTask(`t${n}`, `n${n}`, { last: 10 + n, networks: ["back"] }),
    ]),
  );
  const follow = () => {
    const directory = new NetworkDirectory(() => store.view());
    directory.follow(idOf("back"), { networkChanged: () => undefined });
    return directory;
  };
  const followed = follow();
  store.subscribe(({ changes }) => followed.apply(changes));
  const readyIn = (directory: NetworkDirectory) =>
    ["t1", "t2"].filter((name) => {
      const item = directory.find(`member/${idOf(name)}`)?.item;
      return item?.kind === "member" && item.ready;
    });
  const expectReady = (...names: string[]) =>
    expect([readyIn(followed), readyIn(follow())]).toEqual([names, names]);
  const report = (name: string, ...conditions: NodeCondition[]) =>
    change(store, ["node", idOf(name)], (node) => ({
      ...node,
      description: { ...node.description!, conditions },
    }));
  const reach = (name: string, state: TaskState) =>
    change(store, ["task", idOf(name)], (task) => ({ ...task, status: { ...task.status, state } }));
  const broken = { kind: "network", message: "nft fails" } as const;

  await report("n1", { kind: "disk", message: "full" });
  expectReady("t1", "t2");
  await report("n1", broken);
  expectReady("t2");
  await report("n2", broken);
  expectReady("t1", "t2");
  await report("n2");
  expectReady("t2");
  await reach("t2", "starting");
  expectReady("t1");
  await reach("t2", "running");
  expectReady("t2");
  await store.update((tx) => tx.delete("task", idOf("t2")));
  expectReady("t1");
});
