// What scripts may expect from the command line of earlier releases, on a real node.
import { mkdir } from "node:fs/promises";
import { expect, it } from "vitest";
import { useLocalNode } from "./local-node.ts";

const { cli, pathOf } = useLocalNode();

it("a key file that cannot be read is a failure, not wrong usage", async () => {
  await mkdir(pathOf("folder"));
  await expect(
    cli(`backup --key-file ${pathOf("folder")} ${pathOf("backup")}`),
  ).rejects.toMatchObject({
    name: "NodeError",
    message: expect.stringContaining("EISDIR") as string,
  });
});

it("the JSON of tasks always has `Slot` and `NodeID`", async () => {
  await cli("service create -d --name each --mode global process sleep 600");
  await cli("service create -d --name waits image");
  const tasksOf = async (name: string): Promise<unknown> =>
    JSON.parse(await cli(`service ps --format json ${name}`));
  await expect.poll(() => tasksOf("each")).toMatchObject([{ Slot: 0 }]);
  await expect.poll(() => tasksOf("waits")).toMatchObject([{ Slot: 1, NodeID: "" }]);
});

it("an empty label, as from an unset variable, is left to the node", async () => {
  await expect(cli("node update --label-add '' self")).rejects.toMatchObject({
    name: "ClientError",
    message: expect.stringContaining("a label's name has 1 to") as string,
  });
});
