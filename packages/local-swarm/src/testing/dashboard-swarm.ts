import { formSwarm, type LocalNode } from "../index.ts";
import { startSwarm, type TestSwarm } from "./harness.ts";

export interface DashboardSwarm {
  readonly swarm: TestSwarm;
  readonly managers: readonly LocalNode[];
  readonly workers: readonly LocalNode[];
}

/**
 * Starts a swarm whose dashboards have ports that the system chose. The managers of other tests would take the default
 * port of a killed one.
 */
export async function startDashboardSwarm(
  managerCount: number,
  workerCount: number,
): Promise<DashboardSwarm> {
  const swarm = await startSwarm({ managers: 0, workers: 0, logLevel: "info" });
  const start = (role: string, length: number): Promise<LocalNode[]> =>
    Promise.all(
      Array.from({ length }, (_, at) =>
        swarm.startNode(`${role}-${at + 1}`, "--dashboard-addr=0", "--engine=none"),
      ),
    );
  try {
    const [managers, workers] = await Promise.all([
      start("manager", managerCount),
      start("worker", workerCount),
    ]);
    await formSwarm(managers, workers);
    return { swarm, managers, workers };
  } catch (error) {
    await swarm.stop();
    throw error;
  }
}

export function dashboardLink(manager: LocalNode): Promise<string> {
  return manager.client.swarm.dashboardLink();
}
