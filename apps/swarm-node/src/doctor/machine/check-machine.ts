import { managerCountWarning } from "@waggle/client/internal";
import { type Finding, isRoot } from "@waggle/node/internal";
import {
  CLOCK_DIFFERENCE_MS_MAX,
  DEFAULT_PORT,
  type ManagerProbe,
  probeManager,
  parseAddressOption,
  systemNetwork,
} from "@waggle/node/internal/maintenance";
import { formatAddress } from "@waggle/transport";
import { DOCTOR_MANAGERS_MAX } from "../../limits.ts";
import { checkAddress, checkAddressIsKnown } from "./address.ts";
import { checkCertificates } from "./certificates.ts";
import { checkEngineView } from "./confined-engine.ts";
import { checkDisk } from "./disk.ts";
import { checkManagerPort, checkMtu, checkNames, checkPort, ownPortOf } from "./network.ts";
import { reportOn } from "./report.ts";
import { checkDockerSwarm, checkEngine, checkPrograms, type EngineChoice } from "./software.ts";
import { readLocalNodeFacts, type LocalNodeFacts } from "./local-node-facts.ts";
import { checkVersions } from "./versions.ts";
import { checkWireGuard } from "./wireguard.ts";

/** Difference from a manager's clock from which `doctor` warns. */
const DOCTOR_CLOCK_WARNING_MS = 1_000;

export interface MachineOptions {
  readonly dataDirectory: string;
  readonly socketPath: string;
  /** As typed by the user. Default: the stored address, or the default of `run`. */
  readonly listenAddress: string | undefined;
  /** Further managers to check, as typed by the user. */
  readonly managers: readonly string[];
  readonly engine: EngineChoice;
}

/**
 * Checks what a node needs of this machine. It runs in the command's own process, so the node need
 * not run.
 * @throws NodeError `invalid-argument` for an invalid address in the options.
 */
export async function checkMachine(options: MachineOptions): Promise<readonly Finding[]> {
  const given = options.managers.map((text) => {
    const { host, port = DEFAULT_PORT } = parseAddressOption(text, "--manager");
    return formatAddress({ host, port });
  });
  const subject = await readLocalNodeFacts(options.dataDirectory, options.socketPath);
  const { running, address } = subject;
  const managers = [...new Set([...given, ...subject.managers])].slice(0, DOCTOR_MANAGERS_MAX);
  const [port, probes, names, mtu, engine, dockerSwarm] = await Promise.all([
    checkPort(subject, options.listenAddress),
    Promise.all(managers.map(probeManager)),
    checkNames({ address, managers }, systemNetwork),
    checkMtu({ address, managers }, systemNetwork),
    checkEngine(options.engine, running),
    checkDockerSwarm(options.engine, subject),
  ]);
  // A running node forwards the request to the Engine that it really uses.
  const engineSocket =
    options.engine.isGiven || running === undefined ? options.engine.socket : options.socketPath;
  return [
    ...subject.findings,
    ...(await checkAddress(subject, options.dataDirectory, systemNetwork)),
    ...checkAddressIsKnown(subject),
    ...checkVersions(running),
    ...checkManagerCount(running?.swarm.Managers),
    port,
    ...probes.map(checkManagerPort),
    ...names,
    ...(process.platform === "linux" && isRoot() ? await checkPrograms() : []),
    ...mtu,
    ...(subject.identity?.trust?.encryptNetworks === true && isRoot()
      ? await checkWireGuard(options.dataDirectory)
      : []),
    checkClock(probes),
    ...(await checkOwnCertificates(subject, probes)),
    // Measure the disk after the concurrent checks have finished, so that they do not slow it down.
    ...(await checkDisk(options.dataDirectory, address !== undefined && !subject.isManager)),
    engine,
    ...(engine.level === "ok" ? await checkEngineView(engineSocket, options.dataDirectory) : []),
    ...dockerSwarm,
  ];
}

/** Checks the number of managers, which only managers report. */
export function checkManagerCount(count = 0): Finding[] {
  const message = managerCountWarning(count);
  return message === undefined ? [] : [reportOn("managers").warning(message)];
}

async function checkOwnCertificates(
  subject: LocalNodeFacts,
  probes: readonly ManagerProbe[],
): Promise<Finding[]> {
  const { identity, address, running } = subject;
  const { ok, warning } = reportOn("certificate");
  if (address === undefined) return [ok("none was found: a node gets it when it joins")];
  if (identity === undefined) {
    // Autolock encrypts the file, but a running manager shows its certificates to everyone.
    const self =
      running?.swarm.LocalNodeState === "active"
        ? await probeManager(ownPortOf(address))
        : undefined;
    if (self?.type === "answered") return checkCertificates(self, probes, Date.now());
    const message = "not checked, because autolock encrypts it";
    return [warning(message, "start the node, then swarm-node unlock")];
  }
  const { credentials, trust } = identity;
  if (credentials !== undefined && trust !== undefined) {
    return checkCertificates({ chain: credentials.chain, root: trust.root }, probes, Date.now());
  }
  const message = "none: this swarm still uses the shared secret of an earlier release";
  return [warning(message, "start the managers and this node, then see swarm-node ca status")];
}

/** Compares this machine's clock with that of the manager that differs most. */
export function checkClock(probes: readonly ManagerProbe[]): Finding {
  const { ok, warning, fault } = reportOn("clock");
  const [worst] = probes
    .filter((probe) => probe.type === "answered")
    .map((probe) => ({ ...probe, sureMs: Math.abs(probe.aheadMs) - probe.roundTripMs / 2 }))
    .sort((a, b) => b.sureMs - a.sureMs);
  if (worst === undefined) {
    return probes.length === 0
      ? ok("there is no other manager to compare it with")
      : warning("not compared, because no manager answers");
  }
  const { aheadMs, sureMs, address } = worst;
  const seconds = (Math.abs(aheadMs) / 1_000).toFixed(2);
  if (sureMs < DOCTOR_CLOCK_WARNING_MS) return ok(`differs by ${seconds} s from the managers`);
  const isFault = sureMs > CLOCK_DIFFERENCE_MS_MAX;
  const effect = isFault ? "certificates may be refused" : "logs get out of order";
  const message = `${seconds} s ${aheadMs > 0 ? "ahead of" : "behind"} the manager at ${address}, so ${effect}`;
  return (isFault ? fault : warning)(message, "timedatectl set-ntp true, on both machines");
}
