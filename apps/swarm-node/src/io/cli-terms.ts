/** What follows `docker` in the node's messages, and what follows `swarm-node` for the same. The first match counts. */
const COMMANDS: readonly (readonly [RegExp, string])[] = [
  [/\bdocker swarm ca --rotate\b/g, "ca rotate"],
  [/\bdocker swarm update --autolock=true\b/g, "autolock on"],
  [/\bdocker swarm (init|join|leave|unlock)\b/g, "$1"],
  [/\bdocker node demote\b/g, "node update --role worker"],
  [/\bdocker node promote\b/g, "node update --role manager"],
  [/\bdocker (node|service|secret|config|network (?:create|ls|inspect|rm)|info|exec)\b/g, "$1"],
];

/**
 * The node's messages name docker commands, because docker clients show them too. This replaces them with the commands
 * of `swarm-node`, and removes gRPC codes. It also explains the answer to an unknown route.
 */
export function useCliTerms(message: string): string {
  if (message === "page not found")
    return "this node has an earlier release, which lacks this command. Update it, or use another node.";
  return COMMANDS.reduce(
    (text, [docker, own]) => text.replaceAll(docker, `swarm-node ${own}`),
    message.replaceAll(/rpc error: code = \w+ desc = /g, ""),
  );
}
