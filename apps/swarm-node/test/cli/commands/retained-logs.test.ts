// Logs of removed tasks, with processes on a real node in this process.
import { readdir } from "node:fs/promises";
import { describe, expect, test } from "vitest";
import { TIMEOUT_MS, useLocalNode } from "../local-node.ts";

describe("kept logs", { timeout: TIMEOUT_MS }, () => {
  const { cli, pathOf } = useLocalNode();
  const poll = <T>(read: () => T) => expect.poll(read, { timeout: TIMEOUT_MS });
  const create = (replicas: number, word: string) =>
    cli(
      `service create -d --name shop_web --label com.docker.stack.namespace=shop --replicas ${replicas} process sh -c 'echo ${word}; exec sleep 600'`,
    );
  const untilNoTasks = () =>
    poll(async () =>
      (await readdir(pathOf("processes"))).filter(({ length }) => length === 25),
    ).toEqual([]);

  test("a task that has left the state keeps its lines, with a mark before those of the next one", async () => {
    await create(1, "old");
    await poll(() => cli("logs -p shop")).toBe("web.1 | old\n");
    await cli("service scale -d shop_web=0");
    await untilNoTasks();
    await cli("service scale -d shop_web=1");
    await poll(() => cli("logs -p shop")).toBe("web.1 | old\nweb.1 | old\n");
    const notes: string[] = [];
    await cli("logs -p shop", {}, { err: (text) => void notes.push(text) });
    expect(notes.join()).toMatch(/^web\.1 continues with task \w{12} on one\n$/);
    expect(await cli("logs -p shop --since 2d --grep ol")).toMatch(
      /^web\.1 (\w{12}) \| old\nweb\.1 (?!\1)\w{12} \| old\n$/,
    );
    expect(await cli("service logs --raw --tail 1 shop_web")).toBe("old\n");
    expect(await cli("logs -p shop --grep o.d")).toBe("");
    await expect(cli(`logs -p shop --grep ${"x".repeat(251)}`)).rejects.toThrow("250 bytes");
  });

  test("a removed stack is read by its name, or by that of a service", async () => {
    await cli("service rm shop_web");
    await untilNoTasks();
    for (const command of [
      "logs shop",
      "logs -p shop web",
      "stack logs -f shop",
      "service logs shop_web",
    ]) {
      expect(await cli(`${command} --raw`), command).toBe("old\nold\n");
    }
    await expect(cli("logs shop_wbe")).rejects.toThrow("shop_wbe not found");
    await expect(cli("logs -p blog shop_web")).rejects.toThrow("shop_web not found");
  });

  test("only a search shows an earlier service of the same name", async () => {
    await create(1, "new");
    await poll(() => cli("logs -p shop --raw")).toBe("new\n");
    expect(await cli("logs -p shop --raw --since 1h")).toBe("old\nold\nnew\n");
  });

  test("--prune deletes only kept logs, and refuses a selection", async () => {
    await expect(cli("logs --prune -p shop")).rejects.toThrow("Nothing changed");
    expect(await cli("logs --prune --node one")).toMatch(/^one: deleted /);
    expect(await cli("logs -p shop --raw --since 1h")).toBe("new\n");
  });
});
