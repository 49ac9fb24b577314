import { describe, expect, it } from "vitest";
import { createLocalProposer, createSwarmStore } from "../src/index.ts";
import { FORKS_MAX } from "../src/swarm/limits.ts";
import type { Node, ObjectDraft, View } from "../src/index.ts";

const now = (): number => 1;
const idOf = (name: string): string => name.padEnd(25, "0");

function node(name: string): ObjectDraft<Node> {
  return {
    kind: "node",
    id: idOf(name),
    spec: { name: "", labels: {}, role: "worker", availability: "active" },
    description: undefined,
    status: { state: "ready", message: "", address: "" },
    manager: undefined,
  };
}

async function storeWith(...names: readonly string[]) {
  const proposer = createLocalProposer();
  const store = createSwarmStore({ proposer, now });
  proposer.bind((index, data) => store.apply(index, data));
  store.startLeading();
  await store.update((tx) => names.forEach((name) => tx.create<Node>(node(name))));
  return store;
}

function ready(view: View): string {
  return Array.from(view.list("node"), ({ id, status }) =>
    status.state === "ready" ? id[0] : "",
  ).join("");
}

describe("a fork", () => {
  it("and its store do not see each other's changes", async () => {
    const store = await storeWith("a", "b", "c", "d");
    const fork = store.fork({ now });
    fork.update((tx) => {
      tx.delete("node", idOf("a"));
      tx.create<Node>(node("e"));
    });
    await store.update((tx) => {
      for (const name of ["a", "b"]) {
        const stored = tx.get("node", idOf(name))!;
        tx.update({ ...stored, status: { ...stored.status, state: "down" } });
      }
      tx.delete("node", idOf("c"));
      tx.create<Node>(node("f"));
    });
    expect([ready(fork.view()), ready(store.view())]).toEqual(["bcde", "df"]);
    expect([...fork.view().listBy("node", "state", "down")]).toEqual([]);
    expect(fork.view().count("node")).toBe(4);
  });

  it("checks versions, and drops a transaction that throws", async () => {
    const fork = (await storeWith("a", "b")).fork({ now });
    const read = fork.view().get("node", idOf("a"))!;
    fork.update((tx) => tx.update(read));
    expect(() =>
      fork.update((tx) => {
        tx.delete("node", idOf("b"));
        tx.update(read);
      }),
    ).toThrow("read it again");
    expect(ready(fork.view())).toBe("ab");
  });

  it("counts towards the limit until it is closed", async () => {
    const store = await storeWith();
    const [first] = Array.from({ length: FORKS_MAX }, () => store.fork({ now }));
    expect(() => store.fork({ now })).toThrow("forks of the state are open");
    first!.close();
    expect(() => first!.update(() => undefined)).toThrow("the fork is closed");
    expect(store.fork({ now }).view().count("node")).toBe(0);
  });
});
