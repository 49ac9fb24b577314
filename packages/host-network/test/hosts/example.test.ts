import { spawn } from "node:child_process";
import { once } from "node:events";
import { createHosts } from "@waggle/test-hosts";
import { expect, test, vi } from "vitest";
import { programArgv } from "../support/remote-calls.ts";

// Processes on hosts of their own take their time on a busy machine.
vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

test("the example joins two hosts, and leaves nothing", { tags: ["hosts"] }, async () => {
  const hosts = await createHosts({ count: 2, engines: false });
  try {
    const addresses = hosts.all.map(({ address }) => address);
    const programs = hosts.all.map((host, index) => {
      const example = "../../examples/shared-network.ts";
      const [file, ...args] = host.command(programArgv(example, String(index + 1), ...addresses));
      return spawn(file, args, { stdio: ["ignore", "pipe", "inherit"] });
    });
    const outputs = await Promise.all(programs.map(({ stdout }) => once(stdout, "data")));
    expect(String(outputs[0])).toContain("dnsServers: [ '10.20.0.1', '10.20.0.2' ]");
    const [first] = hosts.all;
    const ping = await first!.run(["busybox", "ping", "-c", "1", "-W", "2", "10.20.0.2"]);
    expect(ping).toContain("1 packets received");
    const ended = programs.map((program) => once(program, "exit"));
    for (const program of programs) program.kill("SIGINT");
    expect(await Promise.all(ended)).toEqual([
      [0, null],
      [0, null],
    ]);
    expect(await first!.run(["ip", "-br", "link"])).not.toContain("wgl");
  } finally {
    await hosts.close();
  }
});
