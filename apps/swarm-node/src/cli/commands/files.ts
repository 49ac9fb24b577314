import { type Command, InvalidArgumentError, Option } from "commander";
import type { FileJson } from "@waggle/client";
import { type CliIo, type FormatOptions, printCreated } from "../../io/cli-io.ts";
import { ago, byName, renderJson } from "../../io/output.ts";
import { renderTable } from "../../io/table.ts";
import { readBytes } from "../../io/read-file.ts";
import { recordSecret } from "../../io/secret-files.ts";
import { type CliCommand, withClient } from "../context.ts";
import { CONFIG_ADVICE } from "../help.ts";
import { addObjectCommands, type ObjectCommandSpec, OBJECT_NAME } from "../objects.ts";
import { pairs } from "../service-options/values.ts";

const DESCRIPTIONS = {
  secret: "manage secrets (managers only). No command shows their content",
  config: "manage configuration files for tasks (managers only)",
} as const;

interface CreateOptions extends FormatOptions {
  readonly label: readonly string[];
  readonly templateDriver?: "golang";
}

/** `secret create | ls | inspect | rm`, and the same for `config`. */
export function addFileCommands(program: CliCommand, noun: "secret" | "config", io: CliIo): void {
  const group = program.subcommand(noun, DESCRIPTIONS[noun]);
  const files = `${noun}s` as const;
  group
    .subcommand("create", `create a ${noun}; \`service create --${noun} NAME\` gives it to tasks`)
    .argument("<name>", `name of the ${noun}`)
    .argument("<file>", "file to store, byte for byte, or - for standard input")
    .listOption("-l, --label <key=value>", `label of the ${noun} (repeatable)`)
    .choiceOption("--template-driver <driver>", "expand the content as a template for each task", [
      "golang",
    ])
    .formatOption()
    .action(async (name: string, file: string, options: CreateOptions, command: Command) => {
      const content = await readBytes(file, io);
      if (noun === "secret") await recordSecret(file, io);
      if (content.length === 0) {
        throw new InvalidArgumentError(`the content of the ${noun} is empty. Nothing changed.`);
      }
      const spec = {
        Name: name,
        Labels: pairs(options.label),
        Data: content.toString("base64"),
        Templating: options.templateDriver && { Name: options.templateDriver },
      };
      const created = await withClient(command, io, (client) => client[files].create(spec));
      printCreated(created, options, io);
    });
  const kind: ObjectCommandSpec<FileJson, { readonly pretty?: boolean }> = {
    naming: OBJECT_NAME,
    filters: "id, name or label",
    removal: `remove ${files} that no service uses`,
    list: async (client, filters) =>
      (await client[files].list({ filters })).sort((a, b) => byName(a.Spec, b.Spec)),
    inspect: (client, name) => client[files].inspect(name),
    remove: (client, name) => client[files].remove(name),
    idOf: ({ ID }) => ID,
    printList: (found, _client, options) =>
      io.out(renderTable(["ID", "NAME", "CREATED", "UPDATED"], found.map(rowOf), options)),
    renderDetails: (found, { pretty }) =>
      pretty === true ? found.map(describe).join("\n") : renderJson(found),
  };
  const help =
    noun === "config"
      ? "print human-readable text, including the content"
      : "print human-readable text";
  addObjectCommands(group, kind, io).inspect.addOption(
    new Option("--pretty", help).conflicts("json"),
  );
  if (noun === "config") {
    group.addHelpText("after", `\n${CONFIG_ADVICE}`).showHelpAfterError(CONFIG_ADVICE);
  }
}

function rowOf({ ID, Spec, CreatedAt, UpdatedAt }: FileJson): string[] {
  return [ID, Spec.Name, ago(CreatedAt), ago(UpdatedAt)];
}

function describe({ ID, Spec, CreatedAt, UpdatedAt }: FileJson): string {
  const { Name, Labels = {}, Data } = Spec;
  const labels = Object.entries(Labels).map(([key, value]) => ["Label:", `${key}=${value}`]);
  const rows = [["Name:", Name], ...labels, ["Created:", CreatedAt], ["Updated:", UpdatedAt]];
  const content = Data === undefined ? "" : `Data:\n${Buffer.from(Data, "base64").toString()}`;
  return renderTable(["ID:", ID], rows, { trunc: false }) + content.replace(/[^\n]$/, "$&\n");
}
