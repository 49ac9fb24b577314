import type { Command } from "commander";

/** Commands of docker that `swarm-node` does not have. */
const DOCKER_ONLY = ["cp", "network connect", "network disconnect", "network prune"];

/** Commands of docker that `swarm-node` has in another form. */
const OTHER_FORMS: ReadonlyMap<string, string> = new Map([
  ["swarm", "init, join, join-token, update or leave, without `swarm`"],
  ["promote", "node update --role manager"],
  ["demote", "node update --role worker"],
  ["drain", "node update --availability drain"],
  ["version", "--version"],
]);

/** In the error about an unknown command, replaces commander's guess with a better one: `service logs` for `logs`. */
export function suggestCommand(program: Command, message: string): string {
  const [error = "", name = ""] = /^error: unknown command '(.+)'\n/.exec(message) ?? [];
  const ofDocker = DOCKER_ONLY.find((words) => words.split(" ").at(-1) === name);
  if (ofDocker !== undefined)
    return `${error}(Use the docker command line with the node's socket: docker -H unix://SOCKET ${ofDocker})\n`;
  const other = OTHER_FORMS.get(name);
  const commands =
    other === undefined
      ? program.commands
          .filter((group) => group.commands.some((command) => command.name() === name))
          .map((group) => `${group.name()} ${name}`)
      : [other];
  const shown = commands.map((command) => `${program.name()} ${command}`).join(" or ");
  return shown === "" ? message : `${error}(Did you mean ${shown}?)\n`;
}
