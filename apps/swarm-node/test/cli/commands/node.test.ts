import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { createProgram } from "../../../src/cli/program.ts";

it.each(["node ls --format json", "node inspect n1"])(
  "`%s` prints an empty host name for a node that has not described itself",
  async (line) => {
    const directory = await mkdtemp(join(tmpdir(), "waggle-cli-"));
    const socket = join(directory, "api.sock");
    const node = { ID: "n1", Description: {} };
    const server = createServer(({ url }, response) => {
      response.setHeader("Content-Type", "application/json");
      response.end(JSON.stringify(url!.includes("/n1") ? node : [node]));
    });
    await once(server.listen(socket), "listening");
    onTestFinished(async () => {
      server.close().closeAllConnections();
      await rm(directory, { recursive: true });
    });
    let printed = "";
    const { signal } = new AbortController();
    const io = { out: (text: string) => (printed += text), err: () => undefined, env: {}, signal };
    await createProgram(io).parseAsync(["--socket", socket, ...line.split(" ")], { from: "user" });
    expect(JSON.parse(printed)).toEqual([{ ID: "n1", Description: { Hostname: "" } }]);
  },
);
