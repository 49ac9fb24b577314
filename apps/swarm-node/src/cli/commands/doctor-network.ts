import type { Command } from "commander";
import { printFindings } from "../../doctor/print-findings.ts";
import { type CliIo, withClient } from "../context.ts";
import { NODE_NAME } from "../objects.ts";
import { type FormatOptions, formatOption } from "../output.ts";

/** Adds `doctor network`. */
export function addNetworkDoctor(doctor: Command, io: CliIo): void {
  const command = doctor
    .command("network")
    .description("send probes between nodes, and name what blocks them; run it on a manager")
    .argument("[node]", `${NODE_NAME} (default: self)`)
    .argument("[other]", "the node at the other end (default: each other node)")
    .addOption(formatOption());
  command.action(async (first: string | undefined, second: string | undefined) => {
    const options = command.optsWithGlobals<FormatOptions>();
    const { checkSwarmNetwork } = await import("../../doctor/check-swarm.ts");
    const findings = await withClient(command, io, (client) =>
      checkSwarmNetwork(client, first, second),
    );
    printFindings(findings, options.format, io);
  });
}
