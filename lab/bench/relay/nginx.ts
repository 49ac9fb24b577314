import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { type AddressInfo, connect, createServer } from "node:net";
import { join } from "node:path";
import { waitUntil } from "@waggle/local-swarm/testing";

export const HOST = "127.0.0.1";
export const STREAM_MODULE = "/usr/lib/nginx/modules/ngx_stream_module.so";

export interface Nginx {
  readonly port: number;
  readonly stop: () => Promise<void>;
}

/** Starts nginx on a free port. `config` returns its block `http` or `stream`. */
export async function startNginx(
  directory: string,
  workers: number,
  config: (listen: string) => string,
): Promise<Nginx> {
  const port = await freePort();
  const file = join(directory, `nginx-${port}.conf`);
  await writeFile(
    file,
    `load_module ${STREAM_MODULE}; daemon off; pid ${file}.pid; worker_processes ${workers};
    events { worker_connections 4096; }
    ${config(`listen ${HOST}:${port} backlog=4096`)}`,
  );
  const child = spawn("nginx", ["-e", "stderr", "-c", file], { stdio: "ignore" });
  const ended = once(child, "exit");
  const stop = async (): Promise<void> => {
    child.kill();
    await ended;
  };
  try {
    await waitUntil(`nginx with ${file}`, () => accepts(port), { timeoutMs: 20_000 });
  } catch (error) {
    await stop();
    throw error;
  }
  return { port, stop };
}

export async function freePort(): Promise<number> {
  const server = createServer().listen(0, HOST);
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return port;
}

async function accepts(port: number): Promise<true> {
  const socket = connect(port, HOST);
  await once(socket, "connect");
  socket.destroy();
  return true;
}
