// The commands that plans, explanations and alerts advise are texts in other packages, which cannot
// import the command line.
import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { createProgram } from "../../src/cli/program.ts";

const ROOT = new URL("../../../../", import.meta.url);

const program = createProgram({
  out: () => undefined,
  err: () => undefined,
  env: {},
  signal: new AbortController().signal,
});

/** The quoted commands in the sources of a folder, with `X` for each inserted value. */
function commandsIn(folder: string): string[] {
  return readdirSync(new URL(folder, ROOT), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".ts"))
    .flatMap((name) => readFileSync(new URL(`${folder}/${name}`, ROOT), "utf8").split("\n"))
    .filter((line) => !/^\s*(?:\/[/*]|\*)/.test(line))
    .map((line) => line.replaceAll("${scheme}", "http").replaceAll(/\$\{[^{}]*\}/g, "X"))
    .flatMap((line) => line.match(/(?<=`)(?:swarm-node|docker) [^`\\#]+/g) ?? []);
}

const advised = [
  "packages/swarm-manager/src",
  "packages/swarm-agent/src",
  "packages/compose/src/stack",
  "packages/deploy/src",
  "apps/swarm-node/src/deploy",
].flatMap(commandsIn);

/** In these, an inserted value is a subcommand or an option. */
const COMPOSED = ["swarm-node service X", "swarm-node node update X X"];

it.each(
  [...new Set(advised)].filter((text) => text.startsWith("swarm-node") && !COMPOSED.includes(text)),
)("the command line accepts `%s`", (text) => {
  const words = text.trim().split(" ").slice(1);
  let command = program;
  // Only `doctor` also runs without a subcommand.
  while (command.commands.length > 0 && (words.length > 0 || command.name() !== "doctor")) {
    const name = words.shift();
    const child = command.commands.find((each) =>
      [each.name(), ...each.aliases()].includes(name ?? ""),
    );
    if (child === undefined) throw new Error(`${command.name()} has no command ${name}`);
    command = child;
  }
  let operands = 0;
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const option = command.options.find(({ short, long }) => [short, long].includes(word));
    const hasValue = option?.optional === true && words[0]?.startsWith("-") === false;
    if (option?.required === true || hasValue) words.shift();
    if (option !== undefined || word === "--help") continue;
    expect(word).not.toMatch(/^-./);
    operands++;
  }
  const all = command.registeredArguments;
  expect(operands).toBeGreaterThanOrEqual(all.filter(({ required }) => required).length);
  expect(operands).toBeLessThanOrEqual(
    all.some(({ variadic }) => variadic) ? Infinity : all.length,
  );
});

// Alerts and the dashboard show findings unchanged, and there `docker` would ask the reader's own
// Engine.
it("findings name `docker` only for the Engine of a node", () => {
  const commands = commandsIn("packages/swarm-manager/src/explain");
  expect(commands.filter((text) => text.startsWith("docker"))).toEqual([
    "docker volume create X",
    "docker unpause X",
  ]);
});
