import { createLaptop, type Laptop } from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, describe, expect, test } from "vitest";

describe("machines over a real ssh", { tags: ["hosts", "sshd", "sudo"] }, () => {
  let laptop: Laptop;
  beforeAll(async () => {
    laptop = await createLaptop({ servers: 2, engines: false });
  });
  afterAll(() => laptop.close());

  const run = (line: string, input?: string) => laptop.run(line.split(" "), { input });

  test("become a swarm, with sudo and without root", async () => {
    expect(await run("machine add deploy@h1")).toMatch(
      /NOT return after a reboot.*no Docker Engine.*h1 is a manager.*go to the context default/s,
    );
    expect(await run("machine add guest@h2 --role worker")).toContain("h2 is a worker");
    expect(await run("context ls")).toMatch(/^default \* +ssh:\/\/deploy@h1$/m);
  });

  test("serve commands with streams", async () => {
    await run("service create -d --name web --mode global process node -e setInterval(Date,1e6)");
    await expect.poll(() => run("exec -i web.h2 cat", "hello").catch(String)).toBe("hello");
    const dashboard = laptop.start(["dashboard"]);
    await expect.poll(() => dashboard.output()).toContain("#token=");
    const page = "fetch(process.argv[1]).then(({ status }) => console.log(String(status)))";
    const link = dashboard.output().trim();
    expect(await laptop.host.run([process.execPath, "-e", page, link])).toBe("200\n");
    dashboard.process.kill("SIGINT");
    expect(await dashboard.result).toMatchObject({ code: 0 });
  });

  test("are left as they are by a second run, and by one for another swarm", async () => {
    const pid = () => laptop.hosts.get("h1").run(["cat", "/var/lib/waggle/node.pid"]);
    const before = await pid();
    expect(await run("machine add deploy@h1")).toContain("h1 is a manager");
    await run("leave --context ssh://guest@h2");
    await run("init --context ssh://guest@h2");
    await run("context add second guest@h2");
    await expect(run("machine add deploy@h1")).rejects.toThrow("belongs to another swarm");
    expect(await pid()).toBe(before);
  });
});
