import { type Command, Option } from "commander";
import * as z from "zod";
import { infoSchema, nodeSchema, nothing, taskSchema, type ApiNode } from "../api-types.ts";
import { type CliIo, type GlobalOptions, withClient } from "../context.ts";
import { findNode, NODE_NAME, removeEach } from "../objects.ts";
import { collect, type Format, formatOption, renderJson, renderTable } from "../output.ts";
import { pairs } from "./service-spec.ts";
import { renderTasks } from "./task-table.ts";

type FormatOptions = GlobalOptions & { readonly format: Format };

const DEMOTION_NOTE =
  "This manager had all keys of the swarm. If it was stolen, remove it and run `swarm-node ca rotate --compromised`.\n";

/** `node ls | inspect | ps | update | rm` */
export function addNodeCommands(program: Command, io: CliIo): void {
  const node = program
    .command("node")
    .description("manage the nodes of the swarm (only on managers)");
  node
    .command("ls")
    .description("list nodes")
    .addOption(formatOption())
    .action((_options: unknown, command: Command) => listNodes(command.optsWithGlobals(), io));
  node
    .command("inspect")
    .description("show all details of nodes as JSON")
    .argument("<node...>", NODE_NAME)
    .addOption(formatOption())
    .action((names: string[], _options: unknown, command: Command) =>
      withClient(command.optsWithGlobals(), io, async (client) => {
        io.out(renderJson(await Promise.all(names.map((name) => findNode(client, name)))));
      }),
    );
  node
    .command("ps")
    .description("list the tasks of a node")
    .argument("[node]", NODE_NAME, "self")
    .addOption(formatOption())
    .action((name: string, _options: unknown, command: Command) =>
      listNodeTasks(name, command.optsWithGlobals(), io),
    );
  addNodeUpdate(node, io);
  node
    .command("rm")
    .description("remove nodes from the swarm; they must be down")
    .argument("<node...>", NODE_NAME)
    .option("--force", "also remove nodes that are not down", false)
    .action((names: string[], _options: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions & { readonly force: boolean }>();
      return withClient(options, io, (client) =>
        removeEach(names, io, async (name) => {
          const found = await findNode(client, name);
          await client.delete(`/nodes/${found.ID}${options.force ? "?force=1" : ""}`);
        }),
      );
    });
}

function addNodeUpdate(node: Command, io: CliIo): void {
  node
    .command("update")
    .description("change a node's availability, role or labels")
    .argument("<node>", NODE_NAME)
    .addOption(
      new Option(
        "--availability <availability>",
        "active: runs tasks; pause: gets no new tasks; drain: its tasks are stopped and replaced on other nodes",
      ).choices(["active", "pause", "drain"]),
    )
    .addOption(new Option("--role <role>", "role in the swarm").choices(["worker", "manager"]))
    .option("--label-add <key=value>", "set a label (repeatable)", collect, [])
    .option("--label-rm <key>", "remove a label (repeatable)", collect, [])
    .action((name: string, _options: unknown, command: Command) => {
      const options = command.optsWithGlobals<NodeUpdateOptions>();
      return withClient(options, io, async (client) => {
        const found = await findNode(client, name);
        const isDemoted = found.Spec.Role === "manager" && options.role === "worker";
        const path = `/nodes/${found.ID}/update?version=${found.Version.Index}`;
        await client.post(path, changedNodeSpec(found, options), nothing);
        if (isDemoted) io.err(DEMOTION_NOTE);
        io.out(`${name}\n`);
      });
    });
}

interface NodeUpdateOptions extends GlobalOptions {
  readonly availability?: string;
  readonly role?: string;
  readonly labelAdd: readonly string[];
  readonly labelRm: readonly string[];
}

function changedNodeSpec(node: ApiNode, options: NodeUpdateOptions): ApiNode["Spec"] {
  const labels = new Map(Object.entries(node.Spec.Labels ?? {}));
  for (const key of options.labelRm) labels.delete(key);
  return {
    ...node.Spec,
    Labels: { ...Object.fromEntries(labels), ...pairs(options.labelAdd) },
    Availability: options.availability ?? node.Spec.Availability,
    Role: options.role ?? node.Spec.Role,
  };
}

async function listNodes(options: FormatOptions, io: CliIo): Promise<void> {
  await withClient(options, io, async (client) => {
    const nodes = await client.get("/nodes", z.array(nodeSchema));
    if (options.format === "json") {
      io.out(renderJson(nodes));
      return;
    }
    const { Swarm: swarm } = await client.get("/info", infoSchema);
    const rows = nodes.map((node) => [
      node.ID + (node.ID === swarm.NodeID ? " *" : ""),
      node.Description?.Hostname ?? "",
      statusColumn(node),
      node.Spec.Availability,
      managerColumn(node),
      node.Status.Addr ?? "",
    ]);
    io.out(renderTable(["ID", "HOSTNAME", "STATUS", "AVAILABILITY", "MANAGER", "ADDRESS"], rows));
    const troubled = nodes.find(({ Status }) => Status.Conditions !== undefined);
    if (troubled !== undefined)
      io.err(`For the problems of a node, run \`swarm-node explain node ${troubled.ID}\`.\n`);
  });
}

/** e.g. `ready (problem: disk, port)` */
function statusColumn({ Status: { State: state, Conditions: conditions = [] } }: ApiNode): string {
  const kinds = new Set(conditions.map(({ Kind: kind }) => kind));
  return kinds.size === 0 ? state : `${state} (problem: ${[...kinds].join(", ")})`;
}

export function managerColumn(node: ApiNode): string {
  if (node.ManagerStatus === undefined) return "";
  const { Leader: leader, Learner: learner, Reachability: reachability } = node.ManagerStatus;
  if (leader === true) return "leader";
  return learner === true ? `${reachability}, learner` : reachability;
}

async function listNodeTasks(name: string, options: FormatOptions, io: CliIo): Promise<void> {
  await withClient(options, io, async (client) => {
    const node = await findNode(client, name);
    const filters = encodeURIComponent(JSON.stringify({ node: { [node.ID]: true } }));
    const tasks = await client.get(`/tasks?filters=${filters}`, z.array(taskSchema));
    io.out(options.format === "json" ? renderJson(tasks) : await renderTasks(client, tasks));
  });
}
