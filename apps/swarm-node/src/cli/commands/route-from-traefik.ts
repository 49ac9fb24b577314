import type { Command } from "commander";
import type { CliIo } from "../../io/cli-io.ts";
import { renderLines } from "../../io/output.ts";
import type { CliCommand } from "../context.ts";
import { addProjectLoadOptions } from "../project.ts";
import { readProjectAnywhere } from "./stack-config.ts";

/** `route from-traefik` */
export function addFromTraefikCommand(route: CliCommand, io: CliIo): void {
  addProjectLoadOptions(route.command("from-traefik"))
    .description(
      "print a Compose override file that replaces Traefik and its labels with routes; works without a node",
    )
    .option("--no-stored", "do not fetch the stack's stored variables from the swarm")
    .action(async ({ stored }: { readonly stored: boolean }, command: Command) => {
      const { describeRemark, translateTraefik } = await import("@waggle/compose/internal");
      const { text, remarks } = await translateTraefik(
        await readProjectAnywhere(command, io, stored),
      );
      io.out(text);
      io.err(renderLines(remarks.map((remark) => describeRemark(remark, process.cwd()))));
      if (remarks.some(({ needsEdit }) => needsEdit)) {
        throw new Error(
          "the file was printed, but its routes differ from Traefik's. Go through each TO DO before you deploy it.",
        );
      }
    });
}
