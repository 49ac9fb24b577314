import { createInterface } from "node:readline";
import { Argument, type Command } from "commander";
import * as z from "zod";
import { NodeError } from "../../errors.ts";
import { infoSchema, nothing } from "../api-types.ts";
import { type CliIo, type GlobalOptions, withClient } from "../context.ts";
import type { EngineClient } from "../engine-client.ts";
import { updateSwarm } from "../update-swarm.ts";

interface KeyOptions extends GlobalOptions {
  readonly quiet?: boolean;
  readonly rotate?: boolean;
}

/** Adds `autolock`, `unlock-key` and `unlock`. */
export function addAutolockCommands(program: Command, io: CliIo): void {
  program
    .command("autolock")
    .description(
      "let managers need the unlock key after each start, so that a stolen disk reveals no keys",
    )
    .addArgument(new Argument("<state>", "whether managers are locked").choices(["on", "off"]))
    .action((state: string, _options: unknown, command: Command) =>
      withClient(command.optsWithGlobals(), io, async (client) => {
        const change = (): object => ({ EncryptionConfig: { AutoLockManagers: state === "on" } });
        await updateSwarm(client, { change });
        const key = await unlockKey(client);
        io.out(key === "" ? "Autolock is off.\n" : describeKey(key));
      }),
    );
  program
    .command("unlock-key")
    .description("print the key that unlocks managers")
    .option("-q, --quiet", "print only the key", false)
    .option(
      "--rotate",
      "create a new key first; managers that are down still need the old one",
      false,
    )
    .action((_options: unknown, command: Command) => {
      const options = command.optsWithGlobals<KeyOptions>();
      return withClient(options, io, async (client) => {
        if ((await unlockKey(client)) === "") {
          throw new NodeError(
            "invalid-argument",
            "there is no unlock key. Create one with `swarm-node autolock on`.",
          );
        }
        if (options.rotate === true) await updateSwarm(client, { flag: "rotateManagerUnlockKey" });
        const key = await unlockKey(client);
        io.out(options.quiet === true ? `${key}\n` : describeKey(key));
      });
    });
  program
    .command("unlock")
    .description("start a locked manager; reads the unlock key from standard input")
    .action((_options: unknown, command: Command) =>
      withClient(command.optsWithGlobals(), io, async (client) => {
        const { Swarm: swarm } = await client.get("/info", infoSchema);
        if (swarm.LocalNodeState !== "locked")
          throw new NodeError("invalid-argument", "this node is not locked");
        await client.post("/swarm/unlock", { UnlockKey: await readKey(io) }, nothing);
        io.out("This manager is unlocked.\n");
      }),
    );
}

async function unlockKey(client: EngineClient): Promise<string> {
  return (await client.get("/swarm/unlockkey", z.object({ UnlockKey: z.string() }))).UnlockKey;
}

function describeKey(key: string): string {
  return (
    `After each start of a manager, run \`swarm-node unlock\` on it and enter this key:\n\n    ${key}\n\n` +
    "Store it in a password manager. If it is lost while all managers are locked, the swarm cannot be recovered.\n"
  );
}

/** Reads one line. A terminal does not show it. */
export async function readKey({ err, signal }: CliIo, prompt = "Unlock key"): Promise<string> {
  const { stdin: input } = process;
  if (input.isTTY) err(`${prompt}: `);
  const lines = createInterface({ input, terminal: input.isTTY, signal });
  try {
    for await (const line of lines) return line;
    return "";
  } finally {
    lines.close();
    if (input.isTTY) err("\n");
  }
}
