import { spawn } from "node:child_process";
import { once } from "node:events";
import type { Host } from "./host.ts";

/** A recording of the packets on a host's link to the other hosts. */
export interface Capture {
  /** The packets so far, with one character per byte. */
  text(): string;
  stop(): Promise<void>;
}

/** Starts `tcpdump` on a host. Resolves once it is capturing. */
export async function startCapture(host: Host, filter: string): Promise<Capture> {
  const options = ["-i", "eth0", "-B", "16384", "-U", "--immediate-mode", "-Z", "root", "-w", "-"];
  const [file, ...args] = host.command(["tcpdump", ...options, filter]);
  const child = spawn(file, args, { stdio: ["ignore", "pipe", "pipe"] });
  const closed = once(child, "close");
  let packets = "";
  let messages = "";
  child.stdout.setEncoding("latin1").on("data", (text: string) => (packets += text));
  await new Promise<void>((resolve, reject) => {
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      messages += text;
      if (messages.includes("listening on")) resolve();
    });
    closed.then(() => reject(new Error(`tcpdump ended: ${messages}`)), reject);
  });
  return {
    text: () => packets,
    stop: async () => {
      child.kill();
      await closed;
    },
  };
}
