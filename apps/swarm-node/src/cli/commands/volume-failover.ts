import { InvalidArgumentError } from "commander";
import type { Client } from "@waggle/client";
import type { CliIo } from "../../io/cli-io.ts";
import { formatAge, renderLines } from "../../io/output.ts";

/** Shows what a failover of the volume would lose, and asks. Without a copy, the managers refuse with the reason. */
export async function confirmFailover(
  { volumes }: { readonly volumes: Pick<Client["volumes"], "inspect" | "list"> },
  { name, yes }: { readonly name: string; readonly yes: boolean },
  io: Pick<CliIo, "err" | "confirm">,
): Promise<void> {
  const { Node: node, Standby: standby } = await volumes.inspect(name);
  const copy = standby?.Copy;
  if (copy === undefined) {
    const reason = standby?.Problem ?? "See `swarm-node volume ls` for other copies.";
    throw new Error(`volume ${name} has no standby copy. Nothing changed. ${reason}`);
  }
  const group = (await volumes.list()).filter(({ Standby }) => Standby?.Copy?.ID === copy.ID);
  const others = group.map(({ Name }) => Name).filter((other) => other !== name);
  const services = [...new Set(group.flatMap(({ Services }) => Services))].join(", ");
  const [to, time] = [copy.Node.Hostname, copy.Time.replace("T", " ").slice(0, 19)];
  const lines = [
    `The standby copy of ${name} is on node ${to}. It is from ${time} UTC, ${formatAge(copy.AgeMs)} ago.`,
    others.length > 0 && `These volumes are in the same copy, and come too: ${others.join(", ")}.`,
    `${services || "The next task"} will start on ${to}, without all that was written after that time.`,
    node !== undefined &&
      !["down", "removed"].includes(node.State) &&
      `Warning: node ${node.Hostname} is not down. If it has the data, this loses no write: \`swarm-node volume move ${name} ${to}\`.`,
  ];
  io.err(renderLines(lines.filter((line) => line !== false)));
  if (yes) return;
  if (io.confirm === undefined)
    throw new InvalidArgumentError(
      "there is no terminal to confirm the failover. Nothing changed. Add --yes to start it.",
    );
  if (!(await io.confirm("Start from this copy?")))
    throw new Error("the failover was not started. Nothing changed.");
}
