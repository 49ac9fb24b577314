// The command talks to a server of the test in place of a node, so no authority is contacted.
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { createProgram } from "../../../src/cli/program.ts";

it.each([
  ["letsencrypt", "https://acme-v02.api.letsencrypt.org/directory"],
  ["letsencrypt-staging", "https://acme-staging-v02.api.letsencrypt.org/directory"],
  ["https://authority.test/letsencrypt", "https://authority.test/letsencrypt"],
])("`certificate authority set %s` sends the URL %s", async (name, url) => {
  const directory = await mkdtemp(join(tmpdir(), "waggle-cli-"));
  const socket = join(directory, "docker.sock");
  const echo = createServer((request, response) => request.pipe(response)).listen(socket);
  onTestFinished(async () => {
    echo.close().closeAllConnections();
    await rm(directory, { recursive: true });
  });
  await once(echo, "listening");
  let printed = "";
  await createProgram({
    out: (text) => (printed += text),
    err: () => undefined,
    env: { WAGGLE_DATA_DIR: directory },
    signal: new AbortController().signal,
  }).parseAsync(["certificate", "authority", "set", name, "--socket", socket], { from: "user" });
  expect(printed).toContain(`Authority: ${url}\n`);
});
