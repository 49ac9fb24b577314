import type { Random } from "@waggle/simkit";
import { type ControlApi, isControlError } from "@waggle/swarm-manager";
import type { SimulatedHost, SimulatedSwarm } from "../../../src/testing/index.ts";
import type { Application, Settings } from "./application.ts";
import { check, type Model, type Revision, timeText, VOLUMES } from "./model.ts";

const POLL_MS = 250;
const WAIT_MS = 180_000;

/** What the commands of one seed share. They run while the caller lets virtual time pass. */
export interface Session {
  readonly swarm: SimulatedSwarm;
  readonly control: ControlApi;
  readonly random: Random;
  readonly model: Model;
  readonly application: Application;
  readonly settings: Settings;
  /** The members of the swarm. The first is the manager. */
  readonly hosts: SimulatedHost[];
  /** By the number of the deployment. */
  readonly revisions: Map<number, Revision>;
  /** The commands with their output. */
  readonly transcript: string[];
  readonly coverage: Map<string, number>;
}

export function say({ swarm, transcript }: Session, line: string): void {
  transcript.push(`${timeText(swarm.nowMs).padStart(8)}  ${line}`);
  swarm.record("user", line);
}

/** Prints and counts how a command has ended. */
export function report(session: Session, outcome: string, detail = ""): void {
  session.coverage.set(outcome, (session.coverage.get(outcome) ?? 0) + 1);
  say(session, `  ${outcome}${detail && `: ${detail}`}`);
}

/** Returns the answer, or the message of a refusal. */
export function attempt<T>(request: Promise<T>): Promise<T | string> {
  return request.catch((error: unknown) => {
    if (isControlError(error)) return error.message;
    throw error;
  });
}

/** Waits until the rule holds. */
export async function eventually(
  { swarm }: Session,
  rule: string,
  holds: () => boolean | Promise<boolean>,
): Promise<void> {
  const startMs = swarm.nowMs;
  while (!(await holds())) {
    check(swarm.nowMs - startMs < WAIT_MS, rule);
    await swarm.sleep(Math.max(POLL_MS, (swarm.nowMs - startMs) / 10));
  }
}

export async function homeOf({ control, hosts }: Session, name: string): Promise<SimulatedHost> {
  const { volume } = await control.getVolume(name);
  return hosts.find(({ nodeId }) => nodeId === volume.nodeId)!;
}

/** Shows the model what the volumes contain. */
export async function readVolumes(session: Session): Promise<void> {
  const { model, application, swarm } = session;
  for (const name of VOLUMES) {
    model.read(name, application.contentOf(await homeOf(session, name), name), swarm.nowMs);
  }
}

/** Whether all nodes run, and no standby has a problem. */
export async function isHealthy({ control, hosts }: Session): Promise<boolean> {
  const volumes = await control.listVolumes();
  return hosts.every((host) => host.isStarted) && volumes.every(({ standby }) => !standby?.problem);
}

export async function hasActiveJob({ control }: Session): Promise<boolean> {
  return (await control.listTasks()).some(
    ({ jobIteration, status }) => jobIteration !== undefined && status.state === "running",
  );
}

/** Whether a command has refused to stop a task that its restart policy would not replace. */
export function protectsTask({ settings: { db, web } }: Session, refusal: string): boolean {
  return [db.restart, web.restart].includes("none") && refusal.includes("condition is none");
}

export function untilServing(session: Session, command: string): Promise<void> {
  const { application, model } = session;
  return eventually(
    session,
    `the services run after a ${command}`,
    () =>
      application.find("db") !== undefined &&
      application.find("web")?.revision === model.current.revision.name,
  );
}
