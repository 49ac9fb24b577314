import { once } from "node:events";
import { mkdtemp, readdir, rm } from "node:fs/promises";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createClient } from "@waggle/client";
import { expect, onTestFinished, test } from "vitest";
import { saveBackup } from "../src/backup.ts";

test("a refused backup creates neither the file nor the key file", async () => {
  const directory = await mkdtemp(join(tmpdir(), "waggle-backup-"));
  const socket = join(directory, "docker.sock");
  const worker = createServer((_request, response) =>
    response.writeHead(503).end(JSON.stringify({ message: "This node is not a swarm manager." })),
  );
  await once(worker.listen(socket), "listening");
  const client = createClient({ socketPath: socket });
  onTestFinished(async () => {
    client.close();
    await once(worker.close(), "close");
    await rm(directory, { recursive: true });
  });

  const printed: string[] = [];
  const print = (text: string): void => void printed.push(text);
  const io = { out: print, err: print, env: {}, signal: new AbortController().signal };
  const files = { file: join(directory, "backup"), keyFile: join(directory, "key") };
  await expect(saveBackup(client, files, io)).rejects.toThrow("not a swarm manager");
  expect(await readdir(directory)).toEqual(["docker.sock"]);
  expect(printed).toEqual([]);
});
