// Ctrl-C during a command.
import { once } from "node:events";
import { mkdtemp, readdir, rm } from "node:fs/promises";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { createProgram } from "../../src/cli/program.ts";

/**
 * A node that answers the given paths. Any other request stays open, and the user presses Ctrl-C.
 */
async function setup(answers: Readonly<Record<string, object>> = {}) {
  const directory = await mkdtemp(join(tmpdir(), "waggle-cli-"));
  const interrupted = new AbortController();
  const node = createServer(({ url = "" }, response) => {
    const answer = answers[url.replace(/\?.*/, "")];
    if (answer === undefined) interrupted.abort("SIGINT");
    else response.end(JSON.stringify(answer));
  });
  await once(node.listen(join(directory, "docker.sock")), "listening");
  onTestFinished(async () => {
    node.close().closeAllConnections();
    await rm(directory, { recursive: true });
  });
  const program = createProgram({
    out: () => undefined,
    err: () => undefined,
    env: { WAGGLE_DATA_DIR: directory, HOME: directory, PATH: directory },
    signal: interrupted.signal,
  });
  return {
    directory,
    interrupted,
    cli: (...args: string[]) => program.parseAsync(args, { from: "user" }),
  };
}

it("ends the wait for a node that does not answer", async () => {
  const { cli } = await setup();
  await expect(cli("service", "rm", "web")).rejects.toThrow(
    "interrupted. The node may still carry out the request.",
  );
});

it("says that a rotation continues", async () => {
  const swarm = { Version: { Index: 1 }, Spec: {}, TLSInfo: {}, RootRotationInProgress: true };
  const { cli } = await setup({ "/swarm": swarm, "/swarm/update": {} });
  await expect(cli("ca", "rotate")).rejects.toThrow("stopped waiting; the rotation continues");
});

it("leaves no part of a backup", async () => {
  const { cli, directory } = await setup();
  await expect(cli("backup", join(directory, "backup"))).rejects.toThrow("No backup was written");
  expect(await readdir(directory)).toEqual(["docker.sock"]);
});

it("says how to complete a machine", async () => {
  const { cli, interrupted } = await setup();
  interrupted.abort("SIGINT");
  await expect(cli("machine", "add", "a")).rejects.toThrow("Run the command again");
});
