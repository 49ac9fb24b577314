import { type Command, Help, type HelpConfiguration, type Option } from "commander";

/** The headings of the commands, in the order of the help. */
export const GROUPS = {
  applications: "Applications:",
  machines: "Machines:",
  data: "Data and traffic:",
  diagnosis: "Diagnosis:",
  swarm: "The swarm:",
  security: "Security:",
  other: "Other commands:",
} as const;

export const helpConfiguration: HelpConfiguration = {
  groupItems: (all, visible, headingOf) => {
    const rank = (heading: string): number => Object.values<string>(GROUPS).indexOf(heading);
    const groups = new Help().groupItems(all, visible, headingOf);
    return new Map([...groups].sort(([a], [b]) => rank(a) - rank(b)));
  },
  // Hides defaults without information: `false` and empty lists.
  optionDescription: (option: Option): string => {
    const { defaultValue } = option as { readonly defaultValue: unknown };
    const isPlain = defaultValue === false || (Array.isArray(defaultValue) && !defaultValue.length);
    const shown: Option = isPlain
      ? (Object.create(option, { defaultValue: { value: undefined } }) as Option)
      : option;
    return new Help().optionDescription(shown);
  },
};

/** Shown below the help of the whole program. */
export const FIRST_STEPS = `
A swarm on other machines, and the compose.yaml of this folder on it:

  swarm-node machine add USER@HOST    # once for each machine
  swarm-node deploy

A swarm on this machine:

  swarm-node run &
  swarm-node init
  swarm-node service create --name web --replicas 2 process sleep 1000
  swarm-node service ps web

To join machines by hand, start the node on each with an address that the others reach, such as
\`swarm-node run --listen-addr 10.0.0.1\`. \`swarm-node init\` prints the command for the other machines.`;

/** Shown below the help of `service create`. */
export const CREATE_EXAMPLES = `
Examples:

  swarm-node service create --name web --replicas 2 process node server.js
  swarm-node service create --name proxy -p 8080:80 --network front --secret tls.key nginx

Write options before the image. Everything after the image is the command.`;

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
