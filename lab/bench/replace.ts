import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { createLaptop } from "@waggle/local-swarm/testing";
import { loadTestImage } from "@waggle/test-hosts";
import { buildNode } from "./built-node.ts";
import { type PartOptions, type Report, row } from "./figures.ts";
import type { Tally } from "./replace/load.ts";
import { startOn } from "./start-on.ts";

/** The application needs this time to start. It drops its requests at the stop signal. */
const START_S = 3;

const COMPOSE = {
  services: {
    web: {
      build: ".",
      init: true,
      command: ["sh", "-c", `sleep ${START_S}; exec httpd -f -p 80 -h /www`],
      volumes: ["uploads:/uploads"],
      "x-routes": { host: "blog.test", port: 80, tls: false },
    },
  },
  volumes: { uploads: {} },
};

const FILES = {
  "compose.yaml": JSON.stringify(COMPOSE),
  Dockerfile: "FROM waggle-test:1\nCOPY www /www\nHEALTHCHECK CMD wget -qO- http://127.0.0.1/\n",
  // The query is the time that the request takes. The first line of the body names the upload.
  "www/cgi-bin/store":
    '#!/bin/sh\nread -r name\ncat >/dev/null\nsleep "$QUERY_STRING"\necho "$name" >>/uploads/names\nprintf "Content-Type: text/plain\\r\\n\\r\\nok"\n',
  "www/cgi-bin/names":
    '#!/bin/sh\nprintf "Content-Type: text/plain\\r\\n\\r\\n"\ncat /uploads/names\n',
};

/**
 * Deploys the only replica of a service with a volume again and again, while clients use its route
 * on three hosts. The exit code is 1 if a request fails, or if the volume does not have each upload
 * exactly once.
 */
export async function measureReplace({ isQuick, say }: PartOptions): Promise<Report> {
  process.env["WAGGLE_BUILT_PROGRAM"] = buildNode();
  say("starting three hosts");
  await using laptop = await createLaptop({ servers: 3, engines: true });
  for (const { name } of laptop.servers) await laptop.run(["machine", "add", `deploy@${name}`]);
  await loadTestImage(laptop.host);
  const cwd = join(laptop.host.directory, "blog");
  await mkdir(join(cwd, "www/cgi-bin"), { recursive: true });
  for (const [name, text] of Object.entries(FILES)) {
    await writeFile(join(cwd, name), text, { mode: 0o755 });
  }
  const deploy = async (version: number): Promise<void> => {
    await writeFile(join(cwd, "www/index.html"), String(version));
    await laptop.run(["deploy", "--yes"], { cwd, timeoutMs: 600_000 });
  };
  await deploy(0);
  const load = [process.execPath, join(import.meta.dirname, "replace/load.ts")];
  const hosts = laptop.servers.map(({ address }) => address);
  const { input, output } = startOn(laptop.host, [...load, ...hosts]);
  const lines = output[Symbol.asyncIterator]();
  const ask = async (question: "tally" | "end"): Promise<Tally> => {
    input.write(`${question}\n`);
    return JSON.parse(String((await lines.next()).value)) as Tally;
  };
  const deployments = isQuick ? 2 : 10;
  const tallies: Tally[] = [];
  for (let version = 1; version <= deployments; version += 1) {
    await deploy(version);
    await sleep(1_000);
    const tally = await ask(version < deployments ? "tally" : "end");
    tallies.push(tally);
    say(`deployment ${version}: ${JSON.stringify({ ...tally, failures: tally.failures.length })}`);
  }
  const failures = tallies.flatMap((tally) => tally.failures);
  const total = tallies.reduce((sum, { answered }) => sum + answered, failures.length);
  const waitsMs = tallies.map(({ longestMs }) => longestMs);
  if (failures.length > 0) process.exitCode = 1;
  return {
    rows: [
      `${deployments} deployments of one replica with a volume: ${failures.length} lost of ${total}`,
      ...new Set(failures.map((failure) => `  ${failure}`)),
      row(`longest wait of a request, ${START_S} s to start`, waitsMs),
    ],
    json: { replace: { deployments, total, failures, waitsMs } },
  };
}
