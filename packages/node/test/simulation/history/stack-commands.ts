// Deployments, rollbacks, scheduled runs and one-off commands.
import { Readable } from "node:stream";
import type { DeployRequest } from "@waggle/swarm-manager";
import type { Deployment } from "@waggle/swarm-state";
import { EPOCH_MS } from "../../../src/testing/host.ts";
import { SHOP } from "../shop.ts";
import { specOf } from "./application.ts";
import { check, type Revision, timeText, VOLUMES } from "./model.ts";
import { attempt, eventually, homeOf, isHealthy, readVolumes } from "./session.ts";
import { report, say, type Session, untilServing } from "./session.ts";

type Request = Omit<DeployRequest, "name">;

/** Deploys a new revision, which is named by a letter. */
export async function deploy(session: Session, change: "migration" | "variable" | "flaw") {
  const { random, model, revisions, settings } = session;
  const name = String.fromCharCode(65 + new Set(revisions.values()).size);
  const flaw = change === "flaw" ? random.pick(["migration", "web"] as const) : undefined;
  const schema = change === "variable" ? model.current.revision.schema : name;
  const revision = { name, schema, flaw };
  await changeCode(session, `deploy a ${change}`, { spec: specOf(revision, settings) }, revision);
}

/**
 * Returns to other code and leaves the data: by a rollback, or by a deployment of the same content.
 */
export async function returnToCode(session: Session): Promise<void> {
  const { random, model, revisions, settings } = session;
  const numbers = await goodNumbers(session);
  const others = numbers.filter((each) => revisions.get(each) !== model.current.revision);
  if (others.length === 0) return deploy(session, "variable");
  const rollbackTo = random.pick(others);
  const revision = revisions.get(rollbackTo)!;
  if (random.chance(0.7)) await changeCode(session, "rollback", { rollbackTo }, revision);
  else await changeCode(session, "deploy again", { spec: specOf(revision, settings) }, revision);
}

async function changeCode(session: Session, command: string, request: Request, revision: Revision) {
  const { swarm, random, model, application, revisions } = session;
  const withoutPoint = random.chance(0.1);
  const [wasHealthy, fromMs] = [await isHealthy(session), swarm.nowMs];
  const ended = await submit(session, command, { ...request, withoutPoint }, revision);
  if (typeof ended === "string") {
    report(session, `${command} failed`, ended);
    check(!wasHealthy, "a healthy swarm deploys");
    return;
  }
  const running = revisions.get(ended.number)!;
  const outcome = running === revision ? "succeeded" : "was rolled back";
  report(session, `${command} ${outcome}`, `${ended.number} runs ${running.name}`);
  check(running === (revision.flaw ? model.current.revision : revision), "the last good code runs");
  const first = application.started.find(
    ({ role, startMs }) => startMs > fromMs && ["migration", "web"].includes(role),
  );
  const toMs = first?.startMs ?? swarm.nowMs;
  const cause = ended.rollbackTo === undefined ? "deployment" : "rollback";
  model.begin({ ...ended, revision: running }, cause, {
    fromMs,
    toMs,
    isPromised: wasHealthy && !withoutPoint,
  });
  await untilServing(session, cause);
}

/** Rolls back to the default revision or to a named one, and often undoes that. */
export async function rollBackWithData(session: Session): Promise<void> {
  const { random, swarm } = session;
  const numbers = await goodNumbers(session);
  if (session.hosts.every((host) => host.isStarted) && random.chance(0.15)) {
    await random.pick([runJob, runOneOff])(session);
  }
  const named = random.chance(0.4) ? random.pick(numbers) : undefined;
  if (!(await changeData(session, "rollback with data", named)) || random.chance(0.6)) return;
  await swarm.sleep(random.range(200, 800));
  session.model.checkNothingElse();
  await changeData(session, "undo", random.pick([numbers.at(-1), undefined]));
}

async function changeData(session: Session, command: string, rollbackTo: number | undefined) {
  const { random, model, application, revisions } = session;
  const target = model.targetOf(rollbackTo);
  const force = random.chance(0.5);
  const mayRefuse = !(await isHealthy(session));
  const homes = await Promise.all(VOLUMES.map((name) => homeOf(session, name)));
  const web = application.find("web");
  const ended = await submit(
    session,
    command,
    { rollbackTo, withData: true, force, accept: ["unreachable-writer"] },
    target.revision,
  );
  if (typeof ended === "string") {
    report(session, `${command} was refused`, ended);
    const isPromised = model.promises(target);
    check(!isPromised || mayRefuse, "a recorded moment is not refused");
    check(application.find("web") === web, "a refusal changes nothing");
    return false;
  }
  const running = revisions.get(ended.number)!;
  const times = new Map(ended.data?.points.map(({ volume, atMs }) => [volume, atMs - EPOCH_MS]));
  const named = [...times].map(([volume, atMs]) => `${volume} of ${timeText(atMs)}`).join(", ");
  report(session, `${command} succeeded`, `${ended.number} runs ${running.name} with ${named}`);
  check(running === target.revision, "a rollback goes to the expected revision");
  await readVolumes(session);
  const atMs = model.checkRolledBack(target, times);
  const asideOn = homes.map(({ nodeId }) => nodeId!);
  model.begin({ ...ended, revision: running }, "rollback with data", {
    fromMs: atMs,
    toMs: atMs,
    asideOn,
    isPromised: true,
  });
  await untilServing(session, "rollback with data");
  return true;
}

/**
 * Returns the deployment that has succeeded, which may be an automatic rollback, or else the error.
 */
async function submit(
  session: Session,
  command: string,
  request: Request,
  revision: Revision,
): Promise<Deployment | string> {
  const { control, revisions } = session;
  const { rollbackTo, force, withoutPoint } = request;
  const words = [command, rollbackTo, force && "--force", withoutPoint && "--no-point"];
  say(session, `${words.filter(Boolean).join(" ")} ${JSON.stringify(revision)}`);
  const begun = await attempt(control.deployStack({ name: SHOP, ...request }));
  if (typeof begun === "string") return begun;
  const latest = async () => (await control.getStack(SHOP)).deployment;
  await eventually(
    session,
    "a deployment ends",
    async () => (await latest()).state !== "deploying",
  );
  const ended = await latest();
  for (const each of [begun, ended]) {
    revisions.set(each.number, revisions.get(each.rollbackTo ?? 0) ?? revision);
  }
  return ended.failure?.message ?? ended;
}

async function goodNumbers({ control }: Session): Promise<number[]> {
  const all = await control.listDeployments(SHOP);
  return all.filter(({ state }) => state === "deployed").map(({ number }) => number);
}

/** Starts a run of the scheduled job, which continues during the next commands. */
export async function runJob(session: Session): Promise<void> {
  const { control, application } = session;
  say(session, "job run");
  const [job] = await control.listJobs();
  const run = await attempt(control.runJob({ id: job!.id, replace: false }));
  if (typeof run === "string") {
    report(session, "job run was refused", run);
    return;
  }
  await eventually(session, "a run starts", () => application.find("billing") !== undefined);
  report(session, "job run succeeded");
}

/** Starts a one-off command, which continues during the next commands. */
export async function runOneOff(session: Session): Promise<void> {
  const { control, swarm, random } = session;
  const service = random.pick(["shop_web", "shop_billing"]);
  say(session, `run ${service}`);
  const env = ["ROLE=one-off", "SIMULATED_RUN_MS=8000"];
  const command = { args: ["import"], env, user: "", dir: "", stdin: false, tty: false };
  const { id } = await control.createOneOff({ service, command });
  const taskOf = async () => (await control.listTasks()).find(({ serviceId }) => serviceId === id);
  const reaches = (state: string) =>
    eventually(
      session,
      `a one-off command is ${state}`,
      async () => (await taskOf())?.status.state === state,
    );
  await reaches("ready");
  const { signal } = new AbortController();
  const access = await swarm.host(1).taskAccess!.access((await taskOf())!, { signal });
  await access.attach!(undefined, Readable.from([]));
  await reaches("running");
  report(session, "run succeeded");
}
