// Starts three members on this machine, until Ctrl-C. Usage: node start.ts [FIRST_PORT]
import { fork } from "node:child_process";
import { randomUUID } from "node:crypto";

const firstPort = Number(process.argv[2] ?? 8001);
const address = (offset: number) => `127.0.0.1:${firstPort + offset}`;
const env = { LOCKS_SECRET: randomUUID(), ...process.env };
const peers = [10, 11, 12].map(address);

const members = peers.map((name, at) => {
  const own = [`--name=${name}`, `--http=${address(at)}`, `--data=data/member-${at + 1}`];
  const args = [...own, `--peers=${peers.join()}`];
  return fork(new URL("member.ts", import.meta.url), args, { env }).on("exit", (code) => {
    if (code !== 0) process.exitCode = 1;
  });
});
for (const name of ["SIGINT", "SIGTERM"]) {
  process.on(name, () => members.forEach((member) => member.kill()));
}
