// The stack that runs during an upgrade, and its visitors.
import { spawn } from "node:child_process";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Host } from "@waggle/test-hosts";

const container = { image: "waggle-test:1", stop_signal: "SIGKILL" };
const update_config = { parallelism: 0, monitor: "100ms" };

const PROJECT = {
  name: "shop",
  services: {
    // Serves its secret.
    web: {
      ...container,
      command: "httpd -f -h /run/secrets",
      secrets: ["greeting"],
      ports: ["8080:80"],
      "x-routes": { host: "shop.test", port: 80 },
      deploy: { replicas: 2, update_config },
    },
    db: {
      ...container,
      command: "sleep 10000",
      volumes: ["data:/data"],
      deploy: { placement: { constraints: ["node.labels.data==true"] }, update_config },
    },
    // The only service that a deployment changes. Each node must fetch its bundle and its secret.
    banner: {
      image: "process",
      build: "banner",
      command: ["sh", "-c", 'echo "$$(cat edition), $$(cat /run/secrets/token)"; exec sleep 10000'],
      secrets: ["token"],
      deploy: { mode: "global", update_config },
    },
  },
  secrets: { greeting: { file: "greeting" }, token: { file: "token" } },
  volumes: { data: { "x-standby": { every: "2s", max_pause: "1m" } } },
};

/** Writes the project. Its `banner` prints `edition N, token N`. */
export async function writeShop(folder: string, edition: number): Promise<void> {
  await mkdir(join(folder, "banner"), { recursive: true });
  await writeFile(join(folder, "compose.yaml"), JSON.stringify(PROJECT));
  await writeFile(join(folder, "greeting"), "honey");
  await writeFile(join(folder, "token"), `token ${edition}`);
  await writeFile(join(folder, "banner/edition"), `edition ${edition}`);
}

/** The requests for `web`: through the route and through the published port of each server. */
export function listTargets(servers: readonly Host[]) {
  return servers
    .flatMap(({ address }) => [`https://${address}/greeting`, `http://${address}:8080/greeting`])
    .map((url) => ({ url, host: "shop.test", expected: "honey" }));
}

/**
 * Sends requests from a host until that is closed. The returned function resolves to those that
 * have failed so far.
 */
export function startVisitors(from: Host, servers: readonly Host[]): () => Promise<string[]> {
  const program = [process.execPath, join(import.meta.dirname, "visitor.mjs")];
  const [file, ...args] = from.command([...program, JSON.stringify(listTargets(servers))]);
  const child = spawn(file, args, { stdio: ["pipe", "pipe", "inherit"] });
  const reports = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  return async () => {
    child.stdin.write("\n");
    return JSON.parse((await reports.next()).value!) as string[];
  };
}
