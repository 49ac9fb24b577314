import { setMaxListeners } from "node:events";
import type { Client, NodeJson } from "@waggle/client";
import { mapLimited, messageOf, waitFor } from "@waggle/client/internal";
import { Ssh, withMachines, withManagers } from "@waggle/client/internal/machines";
import { MachineError } from "./errors.ts";
import { planHoldChanges, readInstalled } from "./hold.ts";
import { Installer, type InstallOptions } from "./install/installer.ts";
import { RemoteShell } from "./install/remote-shell.ts";
import { gatherFacts } from "./install/machine-facts.ts";
import { CONCURRENT_MACHINES_MAX, NODE_WAIT_MS } from "./limits.ts";
import { rollOut, type RolloutResult } from "./rollout.ts";
import { type Session, withProgress } from "./session.ts";
import type { HoldChange } from "./setup-messages.ts";
import { fetchStateVersion, requireSupportedNodes } from "./supported-releases.ts";
import { findDegradedClusters } from "./swarm/clusters.ts";
import {
  decideEncryption,
  encryptAfterUpdate,
  provideWireGuard,
  setEncryption,
} from "./encryption.ts";
import {
  addressIn,
  contextOfSession,
  findMembers,
  fetchNodeInfo,
  isNamed,
  nameOf,
  recordAddress,
} from "./swarm/inventory.ts";
import { findRedundantNodes } from "./swarm/redundancy.ts";
import { awaitReady, isManager, isReady } from "./swarm/roles.ts";

/** The options of `swarm-node machine update`. */
export interface UpdateOptions extends InstallOptions {
  /**
   * Updates a machine even if it runs a member of a cluster that is already missing another member,
   * or if a node that `machine add` did not install reports an unsupported release.
   */
  readonly force?: boolean | undefined;
  /** Holds the state version, and keeps the current release for a rollback. */
  readonly hold?: boolean | undefined;
  /** The number of workers to update at once, or 0 for all. Default: 1. */
  readonly parallelism?: number | undefined;
  /** Ends the hold. */
  readonly finalize?: boolean | undefined;
  /** False: a swarm that has not decided yet keeps its plain networks. */
  readonly encrypt?: boolean | undefined;
}

/**
 * Sorts nodes for an update. Workers come first, so that a bad release shows before it can cost the
 * quorum. The leader is last, so that only one election is needed.
 */
export function inUpdateOrder(nodes: readonly NodeJson[]): NodeJson[] {
  const rank = (node: NodeJson): number => {
    if (!isManager(node)) return 0;
    return node.ManagerStatus?.Leader === true ? 2 : 1;
  };
  return [...nodes].sort(
    (a, b) => rank(a) - rank(b) || nameOf(a).localeCompare(nameOf(b), "en", { numeric: true }),
  );
}

/** The managers that are unavailable, if the swarm would lose its quorum without this node too. */
export function missingForQuorum(nodes: readonly NodeJson[], id: string): NodeJson[] {
  const managers = nodes.filter(isManager);
  const unavailable = managers.filter((node) => node.ID !== id && !isReady(node));
  const isNeeded = managers.some((node) => node.ID === id && isReady(node));
  const remaining = managers.length - unavailable.length - 1;
  const keepsQuorum = remaining > managers.length / 2;
  return isNeeded && !keepsQuorum ? unavailable : [];
}

/**
 * The messages of the conditions that the node did not have before. Low disk space is not the fault
 * of a release.
 */
export function newProblems(
  before: NodeJson,
  { Status: { Conditions: now = [] } }: NodeJson,
): string[] {
  const known = before.Status.Conditions ?? [];
  return now
    .filter(({ Kind }) => Kind !== "space")
    .filter(
      ({ Kind, Subject }) => !known.some((old) => old.Kind === Kind && old.Subject === Subject),
    )
    .map(({ Message }) => Message);
}

/**
 * Installs the release on the named machines, or on all. It checks them all before it changes one,
 * and stops at the first failure.
 */
export async function updateMachines(
  names: readonly string[],
  options: UpdateOptions,
  session: Session,
): Promise<void> {
  await withManagers(contextOfSession(session), session, async (client) => {
    const nodes = await client.nodes.list();
    requireSupportedNodes(nodes, options.force);
    const chosen = inUpdateOrder(await choose(nodes, names, session));
    // One worker that is off must not hold up all others.
    const skipped = names.length === 0 ? chosen.filter(isDownWorker) : [];
    const toUpdate = chosen.filter((node) => !skipped.includes(node));
    const logins = await logIn(toUpdate, names, session);
    const machines = await mapLimited(logins, CONCURRENT_MACHINES_MAX, async ([node, login]) => ({
      node,
      login,
      ...(await readInstalled(login)),
    }));
    const steps = planHoldChanges(machines, await fetchStateVersion(client), options);
    const isHeld = steps.some(({ holdChange }) => holdChange?.type === "hold");
    const { EncryptNetworks: setting } = (await client.swarm.inspect()).Spec;
    // Only an update of all machines turns it on, and a held one must remain reversible.
    const newSetting = decideEncryption(setting, options, names.length === 0 && !isHeld);
    const shells = logins.map(([, login]) => login);
    const { install } = options;
    // A node looks for WireGuard only at its start.
    const mustRestart = newSetting === true || (setting === true && install === true);
    const isAlone = nodes.length === 1;
    if (mustRestart) await provideWireGuard(shells, { install, isAlone }, session);
    const installer = new Installer(session, options);
    await runSteps(steps, { client, installer, session, options, mustRestart });
    // Not before the steps, because managers of earlier releases would drop this value.
    if (newSetting === false) await setEncryption(client, false);
    if (skipped.length > 0) {
      throw new MachineError(
        "update-incomplete",
        `these workers are down, and were not updated: ${skipped.map(nameOf).join(", ")}. Run this command again when they are back.`,
      );
    }
    session.say(
      `${names.length === 0 ? "All" : "These"} machines run swarm-node ${options.release.name}.`,
    );
    if (newSetting === true) await encryptAfterUpdate(client, shells, session);
    if (isHeld) {
      session.say(
        "The update is held, so features that need a newer state version stay off. Keep it with `swarm-node machine update --finalize`, or undo it with `swarm-node machine update --rollback`.",
      );
    }
  });
}

/** The restart of one machine with another release, or another hold. */
export interface UpdateStep {
  readonly node: NodeJson;
  readonly login: RemoteShell;
  /** The release before the update, if it is known. */
  readonly current: string | undefined;
  readonly holdChange: HoldChange | undefined;
}

/** Runs the steps, those of managers one at a time. After a failure, it starts no more. */
export async function runSteps(
  steps: readonly UpdateStep[],
  context: UpdateContext,
): Promise<void> {
  const { client, installer, session, options } = context;
  const { say, signal } = session;
  const parallelism = options.parallelism === 0 ? Infinity : (options.parallelism ?? 1);
  const groups = parallelism > 1 ? await findRedundantNodes(client) : [];
  // Each running step listens.
  setMaxListeners(0, signal);
  await using _staged = await installer.stageNodeJs(steps.map(({ login }) => login));
  const releaseOf = ({ holdChange }: UpdateStep): string =>
    holdChange?.type === "rollback" ? holdChange.hold.release : options.release.name;
  let started = 0;
  const result = await rollOut(steps, { parallelism, groups, signal }, async (step) => {
    const name = nameOf(step.node);
    say(`${++started} of ${steps.length}: ${name}`);
    try {
      await updateOne(step, context);
      if (parallelism > 1) say(`${name} runs swarm-node ${releaseOf(step)}.`);
    } catch (error) {
      if (parallelism > 1 && !signal.aborted) say(`${name} has failed. No further update starts.`);
      throw error;
    }
  });
  if (result.done.length === steps.length) return;
  for (const line of describeReleases(result, releaseOf)) say(line);
  signal.throwIfAborted();
  throw incompleteUpdate(result);
}

/** Says which machines run which release after an update that has stopped. */
function describeReleases(
  { done, failed, notStarted }: RolloutResult<UpdateStep>,
  releaseOf: (step: UpdateStep) => string,
): string[] {
  const names = new Map<string, string[]>();
  const add = (heading: string, { node }: UpdateStep): void =>
    void names.getOrInsert(heading, []).push(nameOf(node));
  for (const step of done) add(`On ${releaseOf(step)}`, step);
  for (const step of notStarted) add(`On ${step.current ?? "an unknown release"}`, step);
  for (const { step } of failed) add("Not finished (see `swarm-node machine ls`)", step);
  return [...names].map(([heading, list]) => `${heading}: ${list.join(", ")}.`);
}

function incompleteUpdate({ failed, notStarted }: RolloutResult<UpdateStep>): MachineError {
  const reasons = failed.map(({ step, error }) => `${nameOf(step.node)}: ${messageOf(error)}`);
  const rest = notStarted.map(({ node }) => nameOf(node));
  const unchanged = rest.length === 0 ? "" : ` Not changed: ${rest.join(", ")}.`;
  const undo = failed.some(({ step }) => step.holdChange?.type === "hold")
    ? " To undo the update: `swarm-node machine update --rollback`."
    : "";
  const message = `the update has stopped at ${reasons.join("\nand at ")}\nFix that, and run this command again.${unchanged}${undo}`;
  return new MachineError("update-incomplete", message, { cause: failed[0]?.error });
}

export function isDownWorker(node: NodeJson): boolean {
  return !isManager(node) && node.Status.State === "down";
}

async function choose(
  nodes: readonly NodeJson[],
  names: readonly string[],
  session: Session,
): Promise<readonly NodeJson[]> {
  if (names.length === 0) return nodes;
  const chosen = new Set<NodeJson>();
  for (const name of names) {
    const address = addressIn(name);
    const own =
      address && (await fetchNodeInfo(new Ssh(address, session.env, "now"), session)).Swarm;
    const found = nodes.filter((node) => (own ? node.ID === own.NodeID : isNamed(node, name)));
    if (found.length === 0) {
      throw new MachineError(
        "not-found",
        `the swarm has no machine ${name}. Nothing was changed. See \`swarm-node machine ls\`.`,
      );
    }
    for (const node of found) chosen.add(node);
  }
  return [...chosen];
}

/** Logs in before any change, so that the update does not stop halfway for a key or a password. */
async function logIn(
  nodes: readonly NodeJson[],
  names: readonly string[],
  session: Session,
): Promise<[NodeJson, RemoteShell][]> {
  const members = await findMembers(
    nodes,
    session,
    names.flatMap((name) => addressIn(name) ?? []),
  );
  const problems = members.flatMap(({ node, problem }) =>
    problem ? `  ${nameOf(node)}: ${problem}` : [],
  );
  if (problems.length > 0) {
    throw new MachineError(
      "unreachable",
      `ssh does not reach the nodes of these machines. Nothing was changed.\n${problems.join("\n")}\n` +
        "Name the machines to update, with their addresses: swarm-node machine update USER@HOST…",
    );
  }
  const reached = members.flatMap(({ node, ssh }) => (ssh === undefined ? [] : { node, ssh }));
  const surveyed = await mapLimited(reached, CONCURRENT_MACHINES_MAX, async (member) => ({
    ...member,
    facts: await gatherFacts(member.ssh, session.signal),
  }));
  const logins: [NodeJson, RemoteShell][] = [];
  // One at a time, because each may ask for a password.
  for (const { node, ssh, facts } of surveyed) {
    logins.push([node, await RemoteShell.open(ssh, facts, session)]);
  }
  return logins;
}

interface UpdateContext {
  readonly client: Client;
  readonly installer: Installer;
  readonly session: Session;
  readonly options: UpdateOptions;
  /** Whether the nodes restart even if they have the release already. */
  readonly mustRestart?: boolean | undefined;
}

async function updateOne(
  { node, login, holdChange }: UpdateStep,
  { client, installer, session, options, mustRestart }: UpdateContext,
): Promise<void> {
  const unavailable = await untilNone(session, async () =>
    isManager(node) ? missingForQuorum(await client.nodes.list(), node.ID) : [],
  );
  if (unavailable.length > 0) {
    throw new MachineError(
      "needed",
      `its restart would cost the quorum, because these managers are away: ${unavailable.map(nameOf).join(", ")}. It was not changed.`,
    );
  }
  // A node that a bad release has stopped must not wait for the clusters that miss it.
  const isRepair = holdChange?.type === "rollback" && !isReady(node);
  if (options.force !== true && !isRepair) await awaitHealthyClusters(client, node, session);
  // With autolock, a manager needs this key after its restart.
  const key = isManager(node) ? await client.swarm.unlockKey() : "";
  const { isForeign } = await installer.install(login, () => ({
    members: [node.ID],
    holdChange,
    mustRestart,
  }));
  if (isForeign) {
    throw new MachineError(
      "foreign-node",
      "its node was not started by `machine add`, and still has its release. Restart it yourself.",
    );
  }
  if (key !== "" && (await fetchNodeInfo(login.ssh, session)).Swarm.LocalNodeState === "locked") {
    await withMachines([login.ssh], session.signal, ({ swarm }) => swarm.unlock(key));
  }
  await recordAddress(client, await awaitReady(login.ssh, client, session), login.ssh.address);
  // A node that was down reported no conditions to compare with.
  if (isRepair) return;
  const problems = await untilNone(session, async () =>
    newProblems(node, await client.nodes.inspect(node.ID)),
  );
  if (problems.length > 0) {
    throw new MachineError("not-ready", `its node has new problems: ${problems.join("; ")}.`);
  }
}

/**
 * Waits until the clusters with a member on the node are complete. Tasks outlive the restart of
 * their node, but not a release that fails to start.
 */
async function awaitHealthyClusters(
  client: Client,
  node: NodeJson,
  session: Session,
): Promise<void> {
  const whenWhole = untilNone(session, () => findDegradedClusters(client, node));
  const describe = (): string => `a cluster on ${nameOf(node)} lacks a member`;
  const degraded = await withProgress(session, describe, whenWhole);
  if (degraded.length > 0) {
    throw new MachineError(
      "needed",
      `it was not changed. ${degraded.join(" ")} To update it all the same, add --force.`,
    );
  }
}

/** Waits until a list is empty. Resolves to the last one. */
async function untilNone<T>(session: Session, list: () => Promise<T[]>): Promise<T[]> {
  let last: T[] = [];
  await waitFor({ signal: session.signal, timeoutMs: NODE_WAIT_MS }, async () => {
    last = await list();
    return last.length === 0 ? true : undefined;
  });
  return last;
}
