import { ClientError } from "@waggle/client";
import { expect, it } from "vitest";
import { describeError, useCliTerms } from "../../src/io/output.ts";

it.each([
  ["rpc error: code = InvalidArgument desc = name is taken", "name is taken"],
  [
    'Use "docker swarm leave" to leave this swarm and join another one.',
    'Use "swarm-node leave" to leave this swarm and join another one.',
  ],
  ['"docker swarm join-token worker" prints it', '"swarm-node join-token worker" prints it'],
  ["see docker service ps web", "see swarm-node service ps web"],
  ["docker service rollback web", "swarm-node service rollback web"],
  ["docker node demote a", "swarm-node node update --role worker a"],
  ["docker swarm ca --rotate --ca-cert FILE", "swarm-node ca rotate --ca-cert FILE"],
  ["`docker swarm update --autolock=true`", "`swarm-node autolock on`"],
  ["docker network rm a && docker info", "swarm-node network rm a && swarm-node info"],
  // `swarm-node` does not have these commands, or not all their options.
  ["docker swarm update, docker network connect", "docker swarm update, docker network connect"],
])("%s", (said, shown) => {
  expect(useCliTerms(said)).toBe(shown);
});

it("explains the answer of an earlier release to a new command", () => {
  expect(
    describeError(new ClientError("refused", "page not found", { reason: "unknown-route" })),
  ).toBe(
    "this node has an earlier release, which lacks this command. Update it, or use another node.",
  );
});
