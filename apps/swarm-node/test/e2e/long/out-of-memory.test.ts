import { readFile } from "node:fs/promises";
import type { ServiceSpecJson } from "@waggle/client";
import { HostSwarm, waitUntil } from "@waggle/local-swarm/testing";
import { loadTestImage, scriptThatTakesAllMemory } from "@waggle/test-hosts";
import { expect, onTestFinished, test } from "vitest";

function specOf(name: string, image: string, script: string): ServiceSpecJson {
  const ContainerSpec = { Image: image, Args: ["busybox", "sh", "-c", script] };
  return { Name: name, TaskTemplate: { ContainerSpec, RestartPolicy: { Condition: "none" } } };
}

test(
  "when tasks take all memory of a host, the kernel ends tasks, and neither the node nor the relay",
  { tags: ["engines", "nft", "curl"] },
  async () => {
    const swarm = await HostSwarm.create({ managers: 1, workers: 0, memoryBytes: { h1: 500e6 } });
    onTestFinished(() => swarm.close());
    const { host, node } = swarm.machines[0]!;
    await Promise.all([swarm.start(), loadTestImage(host)]);
    const { services, tasks } = node.client;
    const Labels = { "waggle.route.host": "web.test", "waggle.route.port": "80" };
    await services.create({ ...specOf("web", "process", "sleep 600"), Labels });
    const relay = await waitUntil("the relay", async () => {
      for (const pid of await host.processes()) {
        if (/relay(-main\.ts|\.js)/.test(await readFile(`/proc/${pid}/cmdline`, "utf8"))) {
          return pid;
        }
      }
      return undefined;
    });

    for (const [name, image] of Object.entries({
      process: "process",
      container: "waggle-test:1",
    })) {
      await services.create(specOf(name, image, scriptThatTakesAllMemory(9)));
      await expect
        .poll(
          async () =>
            (await tasks.list({ filters: { service: [name] } }))[0]?.Status.ContainerStatus
              ?.ExitCode,
        )
        .toBe(9);
    }

    expect(node.isRunning).toBe(true);
    expect(await host.processes()).toContain(relay);
  },
);
