import { createHosts } from "@waggle/test-hosts";
import { expect, onTestFinished, test } from "vitest";

const options = { tags: ["hosts"], timeout: 120_000 };

test("a program that has a port at one address keeps only that address", options, async () => {
  const hosts = await createHosts({ count: 1, engines: false });
  onTestFinished(() => hosts.close());
  const host = hosts.get("h1");
  await host.run("ip addr add 2001:db8::1/64 dev eth0 nodad".split(" "));
  const output = await host.run([
    ...[process.execPath, "--conditions=@waggle/source"],
    ...[new URL("shared-port-program.ts", import.meta.url).pathname, host.directory],
    ...["127.0.0.53", "10.88.0.1", "127.0.0.1", "2001:db8::1"],
  ]);
  expect(JSON.parse(output)).toEqual([
    {
      answers: ["resolver,resolver", "other,other", "task,task", "task,task"],
      problems: ["tcp", "udp"].map(
        (protocol) => expect.stringContaining(`port 53/${protocol} on 10.88.0.1`) as string,
      ),
    },
    { answers: ["resolver,resolver", "task,task", "task,task", "task,task"], problems: [] },
  ]);
});
