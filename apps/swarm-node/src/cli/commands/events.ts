import type { EventMessage, Filters } from "@waggle/client";
import type { CliIo } from "../../io/cli-io.ts";
import { oneLine } from "../../io/output.ts";
import { collectFilters, readTime } from "../arguments.ts";
import type { CliCommand } from "../context.ts";
import { addProjectOptions } from "../project.ts";
import { expandNames } from "../short-names.ts";

interface EventsOptions {
  readonly since?: string;
  readonly until?: string;
  readonly filter?: Filters;
  readonly format: "text" | "json";
}

/** `events`: prints the events of the swarm and of the node's Docker Engine. */
export function addEventsCommand(program: CliCommand, io: CliIo): void {
  const events = program
    .subcommand("events", "stream events from the swarm. Runs until Ctrl-C or --until")
    .option(
      "--since <time>",
      "show events since this time: 10m, 2026-11-22T12:00:00Z, or Unix seconds",
      readTime,
    )
    .option("--until <time>", "stop at this time; 0s means now", readTime)
    .option(
      "-f, --filter <key=value>",
      "filter by type, event, scope, label, or the name or ID of a service, task, node, network, secret or config (repeatable)",
      collectFilters,
    )
    .choiceOption(
      "--format <format>",
      "output format; json prints one object per line",
      ["text", "json"],
      "text",
    );
  addProjectOptions(events).clientAction(
    async (client, { since, until, filter, format }: EventsOptions) => {
      const filters = { ...filter };
      for (const kind of ["service", "task", "network", "volume"]) {
        if (filters[kind] !== undefined) {
          filters[kind] = await expandNames(events, kind, [filters[kind]].flat(), { client, io });
        }
      }
      for await (const event of client.events({ since, until, filters, signal: io.signal })) {
        io.out(`${format === "json" ? event.json : describe(event)}\n`);
      }
    },
  );
}

/** The line of `docker events`, with the time in UTC. */
function describe({ Type, Action, Actor, time, exactTime }: EventMessage): string {
  const at = new Date(time * 1_000).toISOString().replace(/\d{3}Z$/, `${exactTime.slice(-9)}Z`);
  const attributes = Object.entries(Actor.Attributes ?? {}).map((pair) => pair.join("="));
  return oneLine(`${at} ${Type} ${Action} ${Actor.ID} (${attributes.sort().join(", ")})`);
}
