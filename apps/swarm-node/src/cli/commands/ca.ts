import { readFile } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { type Command, InvalidArgumentError } from "commander";
import { messageOf, NodeError } from "../../errors.ts";
import { type ApiNode, type ApiSwarm, nodeSchema, nothing, swarmSchema } from "../api-types.ts";
import { type CliIo, type GlobalOptions, withClient } from "../context.ts";
import type { EngineClient } from "../engine-client.ts";
import { type Format, formatOption, renderJson, renderTable } from "../output.ts";
import { updateSwarm } from "../update-swarm.ts";

interface CaOptions extends GlobalOptions {
  readonly format: Format;
  readonly caCert?: string;
  readonly caKey?: string;
  readonly compromised: boolean;
  readonly force: boolean;
}

const POLL_MS = 250;

/** What each stage of the upgrade from a shared secret means for users. */
const STAGES: Readonly<Record<string, string>> = {
  "shared-secret":
    "Nodes use a shared secret. They get certificates when all managers run this release without --hold-upgrade.",
  issuing:
    "Nodes use a shared secret. The swarm changes to certificates when each node has one, or is a worker that has been down" +
    " for 10 minutes. That cannot be undone. Nodes without one need this release, without --hold-upgrade.",
  switching:
    "Nodes are changing to certificates. This takes 10 seconds, and longer with thousands of nodes.",
  "late-nodes":
    "Nodes use certificates. Those without one can still get it with the shared secret. End that with `swarm-node ca finish`.",
  certificates: "Nodes use certificates.",
};

/** `ca root | status | rotate | finish` */
export function addCaCommands(program: Command, io: CliIo): void {
  const ca = program
    .command("ca")
    .description("manage the certificates of the swarm (only on managers)");
  const add = (
    name: string,
    run: (client: EngineClient, io: CliIo, options: CaOptions) => Promise<void>,
  ): Command =>
    ca.command(name).action((_options: unknown, command: Command) => {
      const options = command.optsWithGlobals<CaOptions>();
      return withClient(options, io, (client) => run(client, io, options));
    });
  add("root", printRoot).description("print the root certificate");
  add("status", printStatus)
    .description("show which nodes have a current certificate, and what an upgrade waits for")
    .addOption(formatOption());
  add("rotate", rotate)
    .description("replace the root certificate, the certificates of all nodes, and the join tokens")
    .option("--ca-cert <file>", "your own root certificate as PEM (default: a new one)")
    .option("--ca-key <file>", "its private key as PEM")
    .option(
      "--compromised",
      "after a manager or its disk was stolen: replace all other keys too; nodes that are down must join again",
      false,
    );
  add("finish", finish)
    .description(
      "delete the shared secret of an earlier release, and replace the join tokens; cannot be undone",
    )
    .option("--force", "even if nodes have no certificate yet; they must join again", false);
}

async function printRoot(client: EngineClient, io: CliIo): Promise<void> {
  const root = (await client.get("/swarm", swarmSchema)).TLSInfo?.TrustRoot;
  if (root === undefined) throw new NodeError("unavailable", STAGES["shared-secret"] ?? "");
  io.out(root);
}

async function readStatus(client: EngineClient) {
  const swarm = await client.get("/swarm", swarmSchema);
  const nodes = await client.get("/nodes", nodeSchema.array());
  const hasRoot = swarm.TLSInfo?.TrustRoot !== undefined;
  return {
    stage: swarm.CertificateUpgrade ?? (hasRoot ? "certificates" : "shared-secret"),
    isRotating: swarm.RootRotationInProgress === true,
    nodes: nodes.map((node) => ({
      id: node.ID,
      hostname: node.Description?.Hostname ?? "",
      status: node.Status.State,
      certificate: certificateOf(node, swarm),
    })),
  };
}

function certificateOf(node: ApiNode, swarm: ApiSwarm): "none" | "current" | "old root" {
  const issuer = node.Description?.TLSInfo?.CertIssuerPublicKey;
  if (issuer === undefined) return "none";
  return issuer === swarm.TLSInfo?.CertIssuerPublicKey ? "current" : "old root";
}

async function printStatus(client: EngineClient, io: CliIo, { format }: CaOptions): Promise<void> {
  const status = await readStatus(client);
  if (format === "json") {
    io.out(renderJson(status));
    return;
  }
  const rotation = status.isRotating ? " The root is being replaced." : "";
  io.out(`${STAGES[status.stage] ?? status.stage}${rotation}\n\n`);
  const rows = status.nodes.map((node) => [node.id, node.hostname, node.status, node.certificate]);
  io.out(renderTable(["ID", "HOSTNAME", "STATUS", "CERTIFICATE"], rows));
}

async function rotate(client: EngineClient, io: CliIo, options: CaOptions): Promise<void> {
  const own = {
    SigningCACert: await readPem(options.caCert),
    SigningCAKey: await readPem(options.caKey),
  };
  await updateSwarm(client, {
    change: ({ CAConfig: config }) => ({
      CAConfig: { ...config, ...own, ForceRotate: (config?.ForceRotate ?? 0) + 1 },
    }),
    flag: options.compromised ? "rotateCompromisedRoot" : undefined,
  });
  const late = await awaitRotation(client, io);
  io.out("The root and the join tokens were replaced.\n");
  if (options.compromised)
    io.out("If autolock is on, store the new key: `swarm-node unlock-key`.\n");
  if (late === 0) return;
  const outcome = options.compromised
    ? "must join again"
    : "get a new certificate when they return";
  io.out(`Nodes that are down ${outcome}. \`swarm-node ca status\` lists them.\n`);
}

/** Returns the number of nodes that the rotation did not wait for. */
async function awaitRotation(client: EngineClient, io: CliIo): Promise<number> {
  for (let shown = -1; ;) {
    const { nodes, isRotating } = await readStatus(client);
    const done = nodes.filter(({ certificate }) => certificate === "current").length;
    if (done !== shown) io.err(`${done} of ${nodes.length} nodes have a new certificate\n`);
    shown = done;
    if (!isRotating) return nodes.length - done;
    await sleep(POLL_MS, undefined, { signal: io.signal });
  }
}

async function readPem(path: string | undefined): Promise<string> {
  if (path === undefined) return "";
  const text = await readFile(path, "utf8").catch((error: unknown) => {
    throw new InvalidArgumentError(`cannot read ${path}: ${messageOf(error)}. Nothing changed.`);
  });
  if (text === "") throw new InvalidArgumentError(`${path} is empty. Nothing changed.`);
  return text;
}

async function finish(client: EngineClient, io: CliIo, { force }: CaOptions): Promise<void> {
  await client.post(`/swarm/finish-upgrade${force ? "?force=1" : ""}`, undefined, nothing);
  io.out(
    "The shared secret was deleted, and the join tokens were replaced. This cannot be undone.\n",
  );
}
