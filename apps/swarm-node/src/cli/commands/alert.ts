import type { AlertsJson, AlertUrlsJson } from "@waggle/client";
import type { CliIo } from "../../io/cli-io.ts";
import { oneLine } from "../../io/output.ts";
import { readText } from "../../io/read-file.ts";
import { renderTable, type TableOptions } from "../../io/table.ts";
import type { CliCommand } from "../context.ts";

/** `alert set | test | ls | rm` */
export function addAlertCommands(program: CliCommand, io: CliIo): void {
  const alert = program.subcommand("alert", "report problems to a chat or another webhook");
  const read = async (url?: string) =>
    url === "-" || url?.startsWith("@") ? (await readText(url.replace(/^@/, ""), io)).trim() : url;
  alert
    .subcommand("set", "set the webhook, the URL for signs of life, or both")
    .argument(
      "[url]",
      "gets a POST for each problem; - reads it from standard input, @FILE from a file",
    )
    .option(
      "--heartbeat <url>",
      "gets a GET each minute while the swarm has a leader; also - or @FILE",
    )
    .clientAction(
      async (client, url: string | undefined, { heartbeat }: { heartbeat?: string }) => {
        await client.alerts.set({ Webhook: await read(url), Heartbeat: await read(heartbeat) });
        io.out("Set. Check it with `swarm-node alert test`.\n");
      },
    );
  alert
    .subcommand("test", "let the leader call each URL now, and print the HTTP statuses")
    .printAction(renderUrls, (client) => client.alerts.test());
  alert
    .listCommand("list the reported problems that have not ended, and what fails")
    .printAction(renderAlerts, (client) => client.alerts.inspect());
  alert
    .subcommand("rm", "forget both URLs")
    .alias("remove")
    .clientAction(async (client) => {
      await client.alerts.remove();
      io.out("The swarm sends no alerts and no signs of life.\n");
    });
}

function renderUrls({ Webhook, Heartbeat }: AlertUrlsJson<string | number>): string {
  return `Webhook:   ${Webhook ?? "not set"}\nHeartbeat: ${Heartbeat ?? "not set"}\n`;
}

function renderAlerts(alerts: AlertsJson, options?: TableOptions): string {
  const rows = alerts.Open.map(({ Subject, Cause, Since }) => [Subject, Cause, Since]);
  const notes = [`Messages that wait: ${alerts.Waiting}`, ...alerts.Failures.map(oneLine)];
  return `${renderUrls(alerts)}${notes.join("\n")}\n\n${renderTable(["PROBLEM", "CAUSE", "SINCE"], rows, options)}`;
}
