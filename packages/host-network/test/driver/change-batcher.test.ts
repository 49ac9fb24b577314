import { expect, test } from "vitest";
import { ChangeBatcher } from "../../src/driver/change-batcher.ts";

test("changes that come while one is brought into force share the next round", async () => {
  const events: string[] = [];
  const endings: (() => void)[] = [];
  const rounds = new ChangeBatcher(async () => {
    events.push(`round ${endings.length + 1}`);
    await new Promise<void>((resolve) => endings.push(resolve));
  });
  const request = (name: string): Promise<void> =>
    rounds.request(() => {
      events.push(name);
      return Promise.resolve();
    });
  const first = request("a");
  await expect.poll(() => events).toEqual(["a", "round 1"]);
  const others = [request("b"), request("c")];
  endings[0]!();
  await first;
  await expect.poll(() => endings.length).toBe(2);
  endings[1]!();
  await Promise.all(others);
  await rounds.idle();
  expect(events).toEqual(["a", "round 1", "b", "c", "round 2"]);
});

test("a refusal affects one caller; a failed round affects all of its callers", async () => {
  let fails = false;
  const rounds = new ChangeBatcher(() =>
    fails ? Promise.reject(new Error("not in force")) : Promise.resolve(),
  );
  const refuse = () => Promise.reject(new Error("refused"));
  const accept = () => Promise.resolve();
  const settle = async (): Promise<string[]> => {
    const results = await Promise.allSettled(
      [refuse, accept, accept].map((p) => rounds.request(p)),
    );
    return results.map((result) =>
      result.status === "fulfilled" ? "done" : (result.reason as Error).message,
    );
  };
  expect(await settle()).toEqual(["refused", "done", "done"]);
  fails = true;
  expect(await settle()).toEqual(["refused", "not in force", "not in force"]);
});
