import type { Client, RebalanceJson } from "@waggle/client";
import type { CliIo, FormatOptions } from "../../io/cli-io.ts";
import { counted, renderJson, useCliTerms } from "../../io/output.ts";
import { renderTable, type TableOptions } from "../../io/table.ts";
import type { CliCommand } from "../context.ts";
import { awaitConvergence } from "./service-progress.ts";

interface RebalanceOptions extends FormatOptions {
  readonly dryRun: boolean;
}

/** `service rebalance` */
export function addRebalanceCommand(service: CliCommand, io: CliIo): void {
  service
    .subcommand(
      "rebalance",
      "spread tasks evenly across nodes, for example after a node has joined. Services are" +
        " updated one at a time, each with its own update settings",
    )
    .argument("[service...]", "name, ID, or unique ID prefix (default: all services)")
    .flag("--dry-run", "only show which tasks would move, and why")
    .tableOption()
    .formatOption()
    .clientAction((client, services: string[], options: RebalanceOptions) =>
      rebalance(client, services, { ...options, io }),
    );
}

async function rebalance(
  client: Client,
  services: readonly string[],
  options: RebalanceOptions & { readonly io: CliIo },
): Promise<void> {
  const { dryRun, format, io } = options;
  const preview = await client.services.rebalance(services, { dryRun: true });
  io.out(
    format === "json" ? renderJson(preview) : describeMoves(preview, services.length > 0, options),
  );
  if (dryRun) return;
  const moved = await moveTasks(client, preview, io);
  // A preview lists a limited number of moves, so repeat until it is complete.
  if (!preview.Complete && moved > 0 && !io.signal.aborted) {
    await rebalance(client, services, options);
  }
}

/** Moves the tasks of one service after the other. Returns their number. */
async function moveTasks(client: Client, preview: RebalanceJson, io: CliIo): Promise<number> {
  let moved = 0;
  const moving = new Map(preview.Moves.map(({ Service: found }) => [found.ID, found.Name]));
  for (const [id, name] of moving) {
    // A large service moves in several steps.
    for (let isComplete = false; !isComplete && !io.signal.aborted;) {
      const started = await client.services.rebalance([id]);
      isComplete = started.Complete;
      if (started.Moves.length === 0) break;
      moved += started.Moves.length;
      io.err(`${name}: moving ${counted(started.Moves.length, "task")}\n`);
      await awaitConvergence(client, id, io);
    }
  }
  return moved;
}

/**
 * The moves as a table. Services that cannot be rebalanced are listed only if the user named them.
 */
export function describeMoves(
  { Moves: moves, Skipped: skipped, Complete: isComplete }: RebalanceJson,
  isNamed: boolean,
  options?: TableOptions,
): string {
  const stays = skipped.map(({ Service, Reason }) => `${Service.Name} stays: ${Reason}\n`);
  const notes = isNamed ? useCliTerms(stays.join("")) : "";
  if (moves.length === 0) return `${notes}No task would be better placed on another node.\n`;
  const rows = moves.map((move) => [
    `${move.Service.Name}.${move.Slot}`,
    move.From.Hostname,
    move.To.Hostname,
    move.Reason,
  ]);
  const more = isComplete ? "" : "There are more moves than this list can show.\n";
  return notes + renderTable(["TASK", "FROM", "TO", "REASON"], rows, options) + more;
}
