import { type Address, formatAddress, parseAddress } from "@waggle/transport";
import { codeOf, messageOf } from "../../errors.ts";
import {
  assertCanListen,
  DEFAULT_PORT,
  type ManagerProbe,
  resolveListenAddress,
  systemNetwork,
} from "@waggle/node/maintenance";
import { type Finding } from "@waggle/node/host";
import type { Subject } from "./subject.ts";
import { reportOn } from "./report.ts";

const report = reportOn("port");

/** Checks the port of this machine's node. `given` is the listen address as typed by the user. */
export async function checkPort(
  { running, identity, address }: Subject,
  given: string | undefined,
): Promise<Finding> {
  const state = running?.swarm.LocalNodeState ?? "inactive";
  const unknown = notChecked("the data directory does not name it", "--data-dir PATH");
  if (state !== "inactive" && state !== "locked")
    return address === undefined ? unknown : checkOwnPort(address);
  if (given !== undefined) return checkFreePort(await resolveListenAddress(given, systemNetwork));
  if (identity !== undefined) return checkFreePort(parseAddress(identity.listenAddress));
  if (address === undefined)
    return state === "locked" ? unknown : checkFreePort({ host: "0.0.0.0", port: DEFAULT_PORT });
  // With autolock, only the advertised address can be read. The node may listen on one interface, or on another port.
  const guessed = await checkFreePort({ host: "0.0.0.0", port: parseAddress(address).port });
  if (guessed.level === "ok") return guessed;
  const reason = `autolock encrypts the listen address (${guessed.message})`;
  return notChecked(reason, "--listen-addr ADDRESS");
}

function notChecked(reason: string, option: string): Finding {
  return report.warning(`not checked, because ${reason}`, `swarm-node doctor ${option}`);
}

/** For a node that does not listen now: whether it will be able to. */
export async function checkFreePort(listen: Address): Promise<Finding> {
  try {
    await assertCanListen(systemNetwork, listen);
    return report.ok(`${formatAddress(listen)} is free for TCP and UDP`);
  } catch (error) {
    const [message = ""] = messageOf(error).split(". ");
    const find = message.endsWith("in use")
      ? `stop the program that \`ss -ltunp sport = :${listen.port}\` shows, or `
      : "";
    const fix = `${find}swarm-node run --listen-addr ADDRESS --advertise-addr ADDRESS`;
    return report.fault(message, fix);
  }
}

/** For a running member: whether its advertised address leads to a listener. */
async function checkOwnPort(address: string): Promise<Finding> {
  const error = await systemNetwork.probe(parseAddress(address)).then(() => undefined, codeOf);
  if (error === undefined) return report.ok(`${address} accepts connections`);
  // Some routers do not forward connections that come from inside.
  const message = `this machine cannot connect to its advertised address ${address} (${error})`;
  return report.warning(message, "swarm-node run --advertise-addr ADDRESS");
}

export function checkManagerPort(probe: ManagerProbe): Finding {
  const { ok, warning, fault } = reportOn("manager", `manager ${probe.address}`);
  if (probe.type === "answered") return ok(`answers in ${Math.ceil(probe.roundTripMs)} ms`);
  if (probe.type === "no-answer") {
    const message = `accepts connections, but does not answer as a manager with certificates (${probe.error})`;
    const fix =
      "run `swarm-node doctor` there; if that finds nothing, compare the MTU of both machines";
    return warning(message, fix);
  }
  const { port } = parseAddress(probe.address);
  const fix =
    probe.error === "ECONNREFUSED"
      ? "start the node there: systemctl start swarm-node"
      : `check that the machine runs, and that firewalls allow TCP and UDP port ${port}, such as with \`ufw allow ${port}\``;
  return fault(`no connection (${probe.error})`, fix);
}
