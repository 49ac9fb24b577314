import type { Client, NodeJson, NodeSpecJson } from "@waggle/client";
import { managerCountWarning, managerWarnings, PROMOTABLE_LABEL } from "@waggle/client/internal";
import type { CliIo, FormatOptions } from "../../io/cli-io.ts";
import { oneLine } from "../../io/output.ts";
import { renderTable, type TableOptions } from "../../io/table.ts";
import type { CliCommand } from "../context.ts";
import {
  addObjectCommands,
  findNode,
  type ObjectCommandSpec,
  NODE_NAME,
  resolveSelf,
} from "../objects.ts";
import { pairs } from "../service-options/values.ts";
import { confirmNodeRemoval, pointLines, YES_OPTION_HELP } from "./confirm-deletion.ts";
import { availabilityOption } from "./swarm.ts";
import { fallBackToLocalTasks, printTasks, renderLocalTasks } from "./task-table.ts";

const DEMOTION_NOTE =
  "This manager had all keys of the swarm. If it was stolen, remove it and run `swarm-node ca rotate --compromised`.\n";

interface NodeUpdateOptions {
  readonly availability?: NodeSpecJson["Availability"];
  readonly role?: NodeSpecJson["Role"];
  readonly labelAdd: readonly string[];
  readonly labelRm: readonly string[];
}

/** `node ls | inspect | rm | ps | update` */
export function addNodeCommands(program: CliCommand, io: CliIo): void {
  const node = program.subcommand("node", "manage nodes (managers only, except `ps`)");
  const kind: ObjectCommandSpec<NodeJson, { readonly force: boolean; readonly yes: boolean }> = {
    naming: NODE_NAME,
    filters: "id, name, role, label or node.label",
    removal: "remove nodes from the swarm; they must be down",
    list: async (client, filters) => (await client.nodes.list({ filters })).map(withHostname),
    inspect: async (client, name) => withHostname(await findNode(client, name)),
    remove: async (client, name, { force, yes }) => {
      const given = await resolveSelf(client, name);
      if (force) await confirmNodeRemoval({ client, io, yes }, given);
      await removeNode(client, given, force, io);
      warn(managerWarnings(await client.nodes.list()), io);
    },
    idOf: ({ ID }) => ID,
    printList: (nodes, client, options) => printNodes(nodes, client, io, options),
  };
  const { rm } = addObjectCommands(node, kind, io);
  rm.flag("-f, --force", "also remove nodes that are not down, or have pinned volumes");
  rm.flag("-y, --yes", YES_OPTION_HELP);
  node
    .subcommand("ps", "list a node's tasks; without a name, this also works on workers")
    .argument("[node]", NODE_NAME, "self")
    .tableOption()
    .formatOption()
    .clientAction(async (client, name: string, options: FormatOptions) => {
      try {
        await printTasks(client, { node: (await findNode(client, name)).ID }, options, io);
      } catch (error) {
        if (name !== "self") throw error;
        io.out(renderLocalTasks(await fallBackToLocalTasks(client, error, undefined, io), options));
      }
    });
  node
    .subcommand("update", "change a node's availability, role or labels")
    .argument("<node>", NODE_NAME)
    .addOption(
      availabilityOption(
        "active: runs tasks; pause: gets no new tasks; drain: its tasks are stopped and replaced on other nodes",
      ),
    )
    .choiceOption("--role <role>", "role in the swarm", ["worker", "manager"])
    .listOption("--label-add <key=value>", "set a label (repeatable)")
    .listOption("--label-rm <key>", "remove a label (repeatable)")
    .clientAction(async (client, name: string, options: NodeUpdateOptions) => {
      const found = await findNode(client, name);
      // Listed first, because a manager that has demoted itself cannot list nodes.
      const nodes = options.role === undefined ? [] : await client.nodes.list();
      await client.nodes.update(found.ID, (spec) => changedSpec(spec, options));
      if (found.Spec.Role === "manager" && options.role === "worker") io.err(DEMOTION_NOTE);
      const changed = nodes.map((each) =>
        each.ID === found.ID ? { ...each, Spec: changedSpec(each.Spec, options) } : each,
      );
      warn(managerWarnings(changed, found.ID), io);
      io.out(`${name}\n`);
    });
}

function warn(warnings: readonly string[], io: CliIo): void {
  for (const warning of warnings) io.err(`Warning: ${warning}\n`);
}

/**
 * Fills in an empty host name, which the command's output promises. The API omits it until a node
 * has described itself.
 */
function withHostname(node: NodeJson): NodeJson {
  return { ...node, Description: { Hostname: "", ...node.Description } };
}

/** Removes a node. Without `force`, the managers refuse if it has pinned volumes, and list them. */
async function removeNode(client: Client, name: string, force: boolean, io: CliIo): Promise<void> {
  const volumes = await client.volumes.list();
  const { ID: id, Spec: spec, Status: status } = await client.nodes.inspect(name);
  await client.nodes.remove(id, { force }).catch((error: unknown) => {
    if (spec.Role === "manager" && status.State === "down") {
      io.err(`To demote and remove a lost manager: \`swarm-node machine rm ${id} --force\`.\n`);
    }
    throw error;
  });
  for (const line of volumes.flatMap((volume) => pointLines(volume, id))) {
    io.err(`The swarm has lost ${oneLine(line)}. The data stays on the machine's disk.\n`);
  }
  for (const { Name: volume, Standby } of volumes.filter(({ Node: node }) => node?.ID === id)) {
    io.err(
      `Volume ${volume} was on this node, so its tasks wait.` +
        (Standby?.Copy
          ? ` To start from its standby copy: \`swarm-node volume failover ${volume}\`.`
          : "") +
        ` If the machine joins again: \`swarm-node volume move ${volume} NODE --no-copy\`.` +
        ` To restore an export: \`swarm-node volume import ${volume} FILE --node NODE\`. To start empty: \`swarm-node volume release ${volume}\`.\n`,
    );
  }
}

function changedSpec(spec: NodeSpecJson, options: NodeUpdateOptions): NodeSpecJson {
  // A role that the user has chosen is not changed automatically.
  const removed = [...options.labelRm, ...(options.role === undefined ? [] : [PROMOTABLE_LABEL])];
  const kept = Object.entries(spec.Labels ?? {}).filter(([key]) => !removed.includes(key));
  return {
    ...spec,
    Labels: { ...Object.fromEntries(kept), ...pairs(options.labelAdd) },
    Availability: options.availability ?? spec.Availability,
    Role: options.role ?? spec.Role,
  };
}

async function printNodes(
  nodes: readonly NodeJson[],
  client: Client,
  io: CliIo,
  options?: TableOptions,
): Promise<void> {
  const { Swarm: swarm } = await client.info();
  const rows = nodes.map((node) => [
    node.ID + (node.ID === swarm.NodeID ? " *" : ""),
    node.Description.Hostname ?? "",
    statusColumn(node),
    node.Spec.Availability,
    managerColumn(node),
    node.Status.Addr ?? "",
    node.Description.WaggleVersion ?? "unknown",
  ]);
  const head = ["ID", "HOSTNAME", "STATUS", "AVAILABILITY", "MANAGER", "ADDRESS", "VERSION"];
  io.out(renderTable(head, rows, options));
  const warning = managerCountWarning(swarm.Managers ?? 0);
  if (warning !== undefined) warn([warning], io);
  const troubled = nodes.find(({ Status }) => Status.Conditions !== undefined);
  if (troubled !== undefined) {
    io.err(`For the problems of a node, run \`swarm-node explain node ${troubled.ID}\`.\n`);
  }
}

/** Formats a node's status, such as `ready (problem: disk, port)`. */
function statusColumn({ Status: { State: state, Conditions: conditions = [] } }: NodeJson): string {
  const kinds = new Set(conditions.map(({ Kind: kind }) => kind));
  return kinds.size === 0 ? state : `${state} (problem: ${[...kinds].join(", ")})`;
}

export function managerColumn(node: NodeJson): string {
  if (node.ManagerStatus === undefined) return "";
  const { Leader: leader, Learner: learner, Reachability: reachability } = node.ManagerStatus;
  if (leader === true) return "leader";
  return learner === true ? `${reachability}, learner` : reachability;
}
