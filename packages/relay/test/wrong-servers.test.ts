import { spawn } from "node:child_process";
import { once } from "node:events";
import { describe, expect, onTestFinished, test } from "vitest";
import { exchange, HOST, named, openRoute, target, udpSocket } from "./support.ts";

describe.for([1, 2] as const)("through %i relays", (hops) => {
  test("a port without a ready target resets connections", async () => {
    const { port, put } = await openRoute(hops);
    await put({ ...(await named("a")), ready: false }, { ...(await named("b")), pool: "other" });
    await expect(exchange(port)).rejects.toThrow(/ECONNRESET|EPIPE/);
  });

  test("the port of a target whose process has ended gets no traffic", async () => {
    const { entry, port, udpPort, put } = await openRoute(hops);
    const owner = spawn(process.execPath, ["-e", "process.stdin.resume()"]);
    onTestFinished(() => void owner.kill());
    const [server, client] = [await udpSocket(), await udpSocket()];
    const received: string[] = [];
    server.on("message", (datagram) => received.push(String(datagram)));
    const address = { host: HOST, port: server.address().port };
    const datagrams = target("udp", address, { protocol: "udp", pid: owner.pid });
    await put({ ...(await named("a")), pid: owner.pid }, datagrams);
    expect(String(await exchange(port))).toBe("a");

    // The servers stay, as those of another program would.
    owner.kill();
    await once(owner, "exit");
    await expect(exchange(port)).rejects.toThrow(/ECONNRESET|EPIPE/);
    client.send("too late", udpPort, HOST);
    await expect.poll(async () => (await entry.stats()).connectionsFailedTotal).toBe(2);
    await put({ ...datagrams, pid: process.pid });
    client.send("again", udpPort, HOST);
    await expect.poll(() => received).toEqual(["again"]);
  });
});
