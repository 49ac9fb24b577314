import type { ServiceSpecJson } from "@waggle/client";
import { type Command, Option } from "commander";
import { readCommandLine } from "../arguments.ts";
import { OBJECT_NAME } from "../objects.ts";
import type { SpecChange, SpecChangeContext, Flag } from "./flags.ts";
import { SERVICE_OPTIONS } from "./table.ts";

/** An option whose value is the list of its changes to a spec. */
class SpecOption extends Option {
  constructor({ usage, help, choices, conflicts = [], read }: Flag) {
    super(usage, help);
    // `--no-healthcheck` is not the opposite of another option.
    this.negate = false;
    if (choices !== undefined) this.choices(choices);
    this.conflicts([...conflicts]).argParser((text, before?: readonly SpecChange[]) => [
      ...(before ?? []),
      read(text, before === undefined),
    ]);
  }
}

function withOptions<T extends Command>(command: T, action: "create" | "update"): T {
  for (const [heading, rows] of Object.entries(SERVICE_OPTIONS)) {
    for (const flag of rows.flat()) {
      if ((flag.only ?? action) === action) {
        command.addOption(new SpecOption(flag).helpGroup(`${heading}:`));
      }
    }
  }
  return command;
}

/** Adds the options and arguments that describe a new service. */
export function withCreateOptions<T extends Command>(command: T): T {
  return withOptions(command, "create")
    .argument(
      "<image>",
      "`process` to run the command without a container, or a container image for nodes with a Docker Engine",
    )
    .argument("[command...]", "command and arguments; required for `process`")
    .passThroughOptions();
}

/** Adds the options and the argument that describe the update of a service. */
export function withUpdateOptions<T extends Command>(command: T): T {
  return withOptions(command, "update").argument("<service>", OBJECT_NAME);
}

/** The spec that a parsed command with {@link withCreateOptions} describes. */
export function newSpec(command: Command, context: SpecChangeContext): Promise<ServiceSpecJson> {
  const [image, words] = command.processedArgs as [string, string[]];
  // The arguments of a container may be options of its entry point.
  const args = image === "process" ? readCommandLine(words, "the image") : words;
  const spec = { TaskTemplate: { ContainerSpec: { Image: image, Args: args } } };
  return changedSpec(spec, command, context);
}

/** Applies the options of a parsed command to a spec. Everything else stays the same. */
export async function changedSpec(
  spec: ServiceSpecJson,
  command: Command,
  context: SpecChangeContext,
): Promise<ServiceSpecJson> {
  const changes = command.options
    .filter((option) => option instanceof SpecOption)
    .flatMap((option) => (command.getOptionValue(option.attributeName()) ?? []) as SpecChange[]);
  let changed = spec;
  for (const change of changes) changed = await change(changed, context);
  return changed;
}
