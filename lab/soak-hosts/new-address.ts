// A machine returns from a reboot with another address, and gets its own back while it runs.
import { untilReachedAt } from "./reached.ts";
import type { Fault, Scene } from "./scene.ts";
import { MOVING_HOSTS } from "./swarm.ts";

async function changeAddress(scene: Scene): Promise<void> {
  const { machine, hold } = scene;
  const { host } = machine;
  const other = host.address.replace(/\d+$/, (last) => String(Number(last) + 100));
  const replace = async (from: string, to: string): Promise<void> => {
    await host.run(["ip", "address", "del", `${from}/24`, "dev", "eth0"]);
    await host.run(["ip", "address", "add", `${to}/24`, "dev", "eth0"]);
  };
  await machine.powerOff();
  await replace(host.address, other);
  await machine.powerOn();
  await untilReachedAt(scene, other);
  await hold();
  await replace(other, host.address);
  await untilReachedAt(scene, host.address);
}

export const NEW_ADDRESS: Fault = {
  name: "new-address",
  hosts: MOVING_HOSTS,
  // Other faults know each host by its usual address.
  hasOwnRound: true,
  target: "one machine",
  play: changeAddress,
};
