import type { Machine } from "../machine.ts";
import { refuse } from "../run.ts";
import type { Swarm } from "../swarm.ts";
import { ROUTE, STACK, VOLUME } from "./project.ts";
import type { Stack } from "./stack.ts";

/**
 * Waits until the stack is as it must be without faults. Does what the manual asks of an operator
 * for that.
 */
export async function checkStack(swarm: Swarm, stack: Stack): Promise<void> {
  const { laptop, run } = swarm;
  await pinVolume(swarm, await findVolume(swarm));
  const inspect = () => swarm.ask((client) => client.stacks.inspect(STACK));
  const state = await run.until("the deployment to end", async () => {
    const { State: state } = (await inspect()).Revision;
    refuse(state === "deploying" ? ["it goes on"] : []);
    return state;
  });
  // Faults can make a rollback fail. Without faults, a right project must be deployed at the first
  // attempt.
  if (state !== "deployed" && (await stack.deploy()) !== "deployed") {
    throw new Error("a deployment without faults failed: see campaign.log");
  }
  await run.until("the stack to serve", async () => {
    const late = (await inspect()).Services.filter(({ State }) => State !== "ready");
    refuse(late.map(({ Name, Message }) => `${Name}: ${Message}`));
    await stack.database.checkRows();
    await stack.database.writeRow();
    await checkRoute(swarm, stack.deployments.possible());
  });
  await run.until("the set-up service to have ended for good", async () => {
    const filters = { service: `${STACK}_seed`, "desired-state": ["ready", "running"] };
    const live = await swarm.ask(({ tasks }) => tasks.list({ filters }));
    refuse(live.map(({ ID, Status }) => `task ${ID} is ${Status.State}`));
  });
  await stack.oneOffs.check();
  // The job fails unless it sees the files of the database.
  await run.until("the user to run the scheduled job", () =>
    laptop.run(["job", "run", `${STACK}_report`]),
  );
}

/**
 * Waits for the end of a move. Resolves to the machine of the volume's node, which may have been
 * removed.
 */
export function findVolume(swarm: Swarm, name = VOLUME): Promise<Machine> {
  return swarm.run.until(`volume ${name} to be on a node`, async () => {
    const { Move: move, Node: node } = await swarm.ask(({ volumes }) => volumes.inspect(name));
    refuse(move === undefined ? [] : [`its move is ${move.Phase} ${move.Problem ?? ""}`]);
    const machine = swarm.machines.find(({ nodeIds }) => nodeIds.has(node?.ID ?? ""));
    if (machine === undefined) throw new Error("it has no node");
    return machine;
  });
}

/**
 * Makes the copy on this machine the volume, as after the machine has joined again as a new node.
 */
export async function pinVolume(swarm: Swarm, machine: Machine, name = VOLUME): Promise<void> {
  await swarm.run.until(`volume ${name} to be pinned to ${machine.name}`, async () => {
    const { NodeID: id } = await machine.info();
    await swarm.ask(async ({ volumes }) => {
      const { Move: move, Node: node } = await volumes.inspect(name);
      if (move === undefined && node?.ID === id) return;
      if (move?.To.ID !== id) await volumes.move(name, id, { noCopy: true });
      throw new Error("it moves");
    });
  });
}

/**
 * The route must answer at each node, with the image of the last good deployment. The node must
 * still trust the laptop, and pass its health check.
 */
async function checkRoute({ laptop, machines }: Swarm, possible: readonly number[]): Promise<void> {
  for (const { host, name } of machines) {
    const options = [
      "-sSk",
      "--haproxy-protocol",
      "--max-time",
      "10",
      "--noproxy",
      "*",
      "--connect-to",
      `::${host.address}:`,
    ];
    const answer = await laptop.host.run(["curl", ...options, `https://${ROUTE}`]);
    if (!possible.includes(Number(answer))) {
      throw new Error(`the route at ${name} answers ${answer}, not ${possible.join(" or ")}`);
    }
    await laptop.host.run([
      "curl",
      ...options,
      "--fail",
      `http://${host.address}/.well-known/waggle/health`,
    ]);
  }
}
