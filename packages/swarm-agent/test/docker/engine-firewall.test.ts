import { expect, test } from "vitest";
import { LIST_INTERVAL_MS } from "../../src/docker/limits.ts";
import { front, networksOf, setupDocker } from "../support/docker.ts";
import { never } from "../support/processes.ts";
import { id } from "../support/tasks.ts";

const step = { signal: never };
const addresses = [{ networkId: front.networkId, address: front.address }];
const name = `waggle-${front.networkId}`;
const open = { Options: { "com.docker.network.bridge.gateway_mode_ipv4": "nat-unprotected" } };

test("a network is opened for published ports when its Engine changes to nftables", async () => {
  const { clock, controller, engine, executor } = await setupDocker({
    networks: networksOf(front),
  });
  const { networks } = engine.containers;
  const prepare = async (task: string): Promise<void> =>
    (await controller({}, { id: id(task), addresses })).prepare(step);
  const conditions = (): unknown => {
    void clock.advance(LIST_INTERVAL_MS);
    return executor.conditions!().filter(({ kind }) => kind === "host");
  };
  await prepare("first");
  const closed = networks.get(name) as object;
  expect(closed).not.toMatchObject(open);

  // While a container runs in it, the network cannot be replaced.
  engine.info["FirewallBackend"] = { Driver: "nftables" };
  networks.set(name, { ...closed, Containers: { first: {} } });
  await prepare("second");
  expect(networks.get(name)).not.toMatchObject(open);
  await executor.open!({ onChange: () => undefined });
  await expect.poll(conditions).toMatchObject([{ subject: "firewall" }]);

  // After a drain, no task of this network may ever return.
  networks.set(name, closed);
  await expect.poll(conditions).toEqual([]);
  await executor.close!();
  await prepare("third");
  expect(networks.get(name)).toMatchObject(open);
  await executor.open!({ onChange: () => undefined });
  await expect.poll(conditions).toEqual([]);
});

test("Podman's refusal of a network is explained", async () => {
  const { controller, engine } = await setupDocker({ networks: networksOf(front) });
  const message = `subnet ${front.subnet} is already used on the host or by another config`;
  engine.fail("POST /networks/create", { status: 500, message });
  await expect((await controller({}, { addresses })).prepare(step)).rejects.toThrow(
    "Podman cannot run tasks in networks of the swarm",
  );
});
