import type { AlertsJson, AlertUrlsJson } from "@waggle/client";
import type { CliIo } from "../../io/cli-io.ts";
import { oneLine } from "../../io/output.ts";
import { readSecret } from "../../io/secret-files.ts";
import { renderTable, type TableOptions } from "../../io/table.ts";
import type { CliCommand } from "../context.ts";

/** `alert set | test | ls | rm` */
export function addAlertCommands(program: CliCommand, io: CliIo): void {
  const alert = program.subcommand("alert", "send alerts to a chat or another webhook");
  const read = async (url?: string) =>
    url === "-" || url?.startsWith("@")
      ? (await readSecret(url.replace(/^@/, ""), io)).trim()
      : url;
  alert
    .subcommand("set", "set the webhook URL, the heartbeat URL, or both")
    .argument(
      "[url]",
      "webhook that receives a POST for each problem; - reads it from standard input, @FILE from a file",
    )
    .option(
      "--heartbeat <url>",
      "URL that receives a GET every minute while the swarm has a leader; also accepts - or @FILE",
    )
    .clientAction(
      async (client, url: string | undefined, { heartbeat }: { heartbeat?: string }) => {
        await client.alerts.set({ Webhook: await read(url), Heartbeat: await read(heartbeat) });
        io.out("Set. Check it with `swarm-node alert test`.\n");
      },
    );
  alert
    .subcommand("test", "call each URL from the leader, and print the HTTP statuses")
    .printAction(renderUrls, (client) => client.alerts.test());
  alert
    .listCommand("list active alerts and delivery failures")
    .printAction(renderAlerts, (client) => client.alerts.inspect());
  alert.removeCommand("remove the webhook and heartbeat URLs").clientAction(async (client) => {
    await client.alerts.remove();
    io.out("The swarm sends no alerts and no heartbeats.\n");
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
