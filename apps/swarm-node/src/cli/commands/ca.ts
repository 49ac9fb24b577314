import { waitFor } from "@waggle/client/internal";
import { InvalidArgumentError } from "commander";
import type { Client, NodeJson, SwarmJson } from "@waggle/client";
import { unavailable } from "../../errors.ts";
import { type CliIo, explainInterrupt } from "../../io/cli-io.ts";
import { renderTable, type TableOptions } from "../../io/table.ts";
import { readDuringOutage } from "../../io/outage.ts";
import { readText } from "../../io/read-file.ts";
import { recordSecret } from "../../io/secret-files.ts";
import type { CliCommand } from "../context.ts";

interface RotateOptions {
  readonly caCert?: string;
  readonly caKey?: string;
  readonly compromised: boolean;
}

/** What each stage of the upgrade from a shared secret means for users. */
const STAGES: Readonly<Record<string, string>> = {
  "shared-secret":
    "Nodes use a shared secret. They get certificates when the managers have a leader.",
  issuing:
    "Nodes use a shared secret. The swarm changes to certificates when each node has one, or is a worker that has been down" +
    " for 10 minutes.",
  switching:
    "Nodes are changing to certificates. This takes 10 seconds, and longer with thousands of nodes.",
  "late-nodes":
    "Nodes use certificates. Those without one can still get it with the shared secret. End that with `swarm-node ca finish`.",
  certificates: "Nodes use certificates.",
};

/** `ca root | status | rotate | finish` */
export function addCaCommands(program: CliCommand, io: CliIo): void {
  const ca = program.subcommand("ca", "manage the swarm's certificate authority (managers only)");
  ca.subcommand("root", "print the root certificate").printAction(
    ({ certificate }) => certificate,
    readRoot,
  );
  ca.subcommand(
    "status",
    "show which nodes have a current certificate, and what is blocking an upgrade",
  )
    .tableOption()
    .printAction(renderStatus, readStatus);
  ca.subcommand("rotate", "rotate the root certificate, all node certificates, and the join tokens")
    .option("--ca-cert <file>", "custom root certificate in PEM format (default: generate one)")
    .option("--ca-key <file>", "private key for --ca-cert in PEM format")
    .flag(
      "--compromised",
      "also rotate all other keys, after a manager or its disk was stolen; nodes that are down must rejoin",
    )
    .clientAction((client, options: RotateOptions) => rotate(client, io, options));
  ca.subcommand(
    "finish",
    "delete the shared secret of an earlier release, and replace the join tokens; cannot be undone",
  )
    .flag("--force", "finish even if some nodes have no certificate yet; they must rejoin")
    .clientAction(async (client, { force }: { readonly force: boolean }) => {
      await client.swarm.finishUpgrade({ force });
      io.out(
        "The shared secret was deleted, and the join tokens were replaced. This cannot be undone.\n",
      );
    });
}

async function readRoot(client: Client): Promise<{ readonly certificate: string }> {
  const root = (await client.swarm.inspect()).TLSInfo.TrustRoot;
  if (root === undefined) throw unavailable(STAGES["shared-secret"] ?? "");
  return { certificate: root };
}

async function readStatus(client: Client) {
  const swarm = await client.swarm.inspect();
  const nodes = await client.nodes.list();
  const hasRoot = swarm.TLSInfo.TrustRoot !== undefined;
  return {
    stage: swarm.CertificateUpgrade ?? (hasRoot ? "certificates" : "shared-secret"),
    isRotating: swarm.RootRotationInProgress,
    nodes: nodes.map((node) => ({
      id: node.ID,
      hostname: node.Description.Hostname ?? "",
      status: node.Status.State,
      certificate: certificateOf(node, swarm),
    })),
  };
}

function certificateOf(node: NodeJson, swarm: SwarmJson): "none" | "current" | "old root" {
  const issuer = node.Description.TLSInfo?.CertIssuerPublicKey;
  if (issuer === undefined) return "none";
  return issuer === swarm.TLSInfo.CertIssuerPublicKey ? "current" : "old root";
}

function renderStatus(
  status: Awaited<ReturnType<typeof readStatus>>,
  options?: TableOptions,
): string {
  const rotation = status.isRotating ? " The root is being replaced." : "";
  const rows = status.nodes.map((node) => [node.id, node.hostname, node.status, node.certificate]);
  const table = renderTable(["ID", "HOSTNAME", "STATUS", "CERTIFICATE"], rows, options);
  return `${STAGES[status.stage] ?? status.stage}${rotation}\n\n${table}`;
}

async function rotate(client: Client, io: CliIo, options: RotateOptions): Promise<void> {
  const own = {
    SigningCACert: await readPem(options.caCert, io),
    SigningCAKey: await readPem(options.caKey, io),
  };
  if (options.caKey !== undefined) await recordSecret(options.caKey, io);
  await client.swarm.update(
    ({ CAConfig: config, ...spec }) => ({
      ...spec,
      CAConfig: { ...config, ...own, ForceRotate: (config?.ForceRotate ?? 0) + 1 },
    }),
    { rotateCompromisedRoot: options.compromised },
  );
  const late = await awaitRotation(client, io).catch(
    explainInterrupt(
      io,
      "stopped waiting; the rotation continues. `swarm-node ca status` shows it.",
    ),
  );
  io.out("The root and the join tokens were replaced.\n");
  if (options.compromised) {
    io.out("If autolock is on, store the new key: `swarm-node unlock-key`.\n");
  }
  // Only a hint: the rotation has succeeded.
  if (options.compromised && (await client.certificates.list().catch(() => [])).length > 0) {
    io.out(
      "Routes have a new root, and no ACME account: see `swarm-node certificate root` and `certificate authority set`.\n",
    );
  }
  if (late === 0) return;
  const outcome = options.compromised
    ? "must join again"
    : "get a new certificate when they return";
  io.out(`Nodes that are down ${outcome}. \`swarm-node ca status\` lists them.\n`);
}

/** Returns the number of nodes that the rotation did not wait for. */
function awaitRotation(client: Client, io: CliIo): Promise<number> {
  let shown = -1;
  return waitFor({ signal: io.signal }, async () => {
    const { nodes, isRotating } = await readDuringOutage(io, () => readStatus(client));
    const done = nodes.filter(({ certificate }) => certificate === "current").length;
    if (done !== shown) io.err(`${done} of ${nodes.length} nodes have a new certificate\n`);
    shown = done;
    return isRotating ? undefined : nodes.length - done;
  });
}

async function readPem(path: string | undefined, io: CliIo): Promise<string> {
  if (path === undefined) return "";
  const text = await readText(path, io);
  if (text === "") throw new InvalidArgumentError(`${path} is empty. Nothing changed.`);
  return text;
}
