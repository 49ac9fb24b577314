import type { Command } from "commander";

/** Commands of docker that `swarm-node` does not have. */
const DOCKER_ONLY = ["config", "cp", "network", "secret", "stack", "volume"];

/** Commands of docker that `swarm-node` has in another form. */
const OTHER_FORMS: ReadonlyMap<string, string> = new Map([
  ["swarm", "init, join, join-token, update or leave, without `swarm`"],
  ["promote", "node update --role manager"],
  ["demote", "node update --role worker"],
  ["drain", "node update --availability drain"],
  ["version", "--version"],
]);

/** Returns a line to add to the error about an unknown command: `service logs` for `logs`. Otherwise returns "". */
export function suggestCommand(program: Command, message: string): string {
  const name = /^error: unknown command '(.+)'/.exec(message)?.[1] ?? "";
  if (DOCKER_ONLY.includes(name))
    return `(Use the docker command line with the node's socket: docker -H unix://SOCKET ${name})\n`;
  const other = OTHER_FORMS.get(name);
  const commands =
    other === undefined
      ? program.commands
          .filter((group) => group.commands.some((command) => command.name() === name))
          .map((group) => `${group.name()} ${name}`)
      : [other];
  const shown = commands.map((command) => `${program.name()} ${command}`).join(" or ");
  return shown === "" ? "" : `(Did you mean ${shown}?)\n`;
}
