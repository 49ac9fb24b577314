import { messageOf } from "@waggle/client/internal";
import { MachineError } from "../errors.ts";
import { type Session, withProgress } from "../session.ts";
import type { RemoteShell } from "./remote-shell.ts";
import { defineUnattended, type PackageManager, packageManagerOf } from "./package-managers.ts";
import type { MachineFacts } from "./machine-facts.ts";

const COMMON_PACKAGES: PackageManager["packages"] = { nft: "nftables", wg: "wireguard-tools" };

/**
 * A shell snippet that starts Docker. Only Debian and its relatives start a service when they
 * install it.
 */
const START_DOCKER =
  "if [ -d /run/systemd/system ]; then systemctl enable --now docker; elif command -v rc-update; then rc-update add docker && rc-service docker start; fi";

/** Lists the programs that encrypted networks need and the machine lacks. */
export function missingForEncryption({ programs }: Pick<MachineFacts, "programs">): string[] {
  const needed = programs.includes("wireguard") ? ["wg"] : ["wg", "wireguard-go"];
  return needed.filter((program) => !programs.includes(program));
}

/** Says what encryption costs on a machine whose kernel has no WireGuard. */
export function noteUserspaceWireGuard({ facts, ssh }: RemoteShell, { say }: Session): void {
  if (facts.programs.includes("wireguard")) return;
  say(
    `The kernel of ${ssh.address.destination} has no WireGuard, so wireguard-go encrypts its traffic. That takes tens of times the CPU time of plain text, so heavy traffic needs a newer kernel.`,
  );
}

interface Plan {
  /** The packages to install. */
  readonly names: readonly string[];
  /** The install command. Absent if the package manager is unknown. */
  readonly command: string | undefined;
  /** Runs `command`, and starts a new Docker. */
  readonly script: string;
  /** Whether Docker is missing, and the distribution has none. */
  readonly needsOtherDocker: boolean;
}

/**
 * Determines which programs a node running as root lacks on the machine, and how to install them.
 */
export function planPrograms(
  facts: Pick<MachineFacts, "programs" | "distribution">,
  encrypts: boolean,
): Plan {
  return planInstallation(facts, [
    ...["dockerd", "ip", "nft", "iptables", "conntrack"].filter(
      (program) => !facts.programs.includes(program),
    ),
    ...(encrypts ? missingForEncryption(facts) : []),
  ]);
}

function planInstallation(
  facts: Pick<MachineFacts, "programs" | "distribution">,
  missing: readonly string[],
): Plan {
  const manager = packageManagerOf(facts);
  const needsOtherDocker =
    missing.includes("dockerd") &&
    manager !== undefined &&
    manager.packages["dockerd"] === undefined;
  const programs = missing.filter((name) => name !== "dockerd" || !needsOtherDocker);
  const names = programs.map((name) => manager?.packages[name] ?? COMMON_PACKAGES[name] ?? name);
  const update = manager?.update === undefined ? [] : [manager.update];
  const steps = manager?.install(names) ?? [];
  const script = [
    defineUnattended(),
    ...update.map((step) => `unattended ${step}`),
    ...steps.map((step) => `unattended ${step} || exit`),
    ...(programs.includes("dockerd") ? [START_DOCKER] : []),
  ].join("\n");
  return { names, command: manager && [...update, ...steps].join("; "), script, needsOtherDocker };
}

/**
 * Installs the missing programs from the distribution, if the user agrees. Resolves to whether it
 * did.
 */
export async function offerPrograms(
  login: RemoteShell,
  { encrypts, install }: { readonly encrypts: boolean; readonly install?: boolean | undefined },
  session: Session,
): Promise<boolean> {
  const plan = planPrograms(login.facts, encrypts);
  if (login.isRoot && plan.needsOtherDocker) {
    session.say(
      `Warning: ${login.ssh.address.destination} lacks Docker, and Waggle knows no package of it in that distribution.` +
        " Install docker-ce from Docker's own repository. Podman cannot replace it.",
    );
  }
  return offer(login, plan, install, session);
}

/** Installs the missing programs for encryption, if the user agrees. Resolves to whether it did. */
export function offerWireGuard(
  login: RemoteShell,
  install: boolean | undefined,
  session: Session,
): Promise<boolean> {
  const { facts } = login;
  return offer(login, planInstallation(facts, missingForEncryption(facts)), install, session);
}

/** Installs the library that the official Node.js binaries need, if the user agrees. */
export async function offerLibatomic(
  login: RemoteShell,
  install: boolean | undefined,
  session: Session,
): Promise<void> {
  await offer(login, planInstallation(login.facts, ["libatomic"]), install, session);
}

async function offer(
  login: RemoteShell,
  { names, command, script }: Plan,
  install: boolean | undefined,
  session: Session,
): Promise<boolean> {
  if (!login.isRoot || names.length === 0) return false;
  const lacks = `${login.ssh.address.destination} lacks ${names.join(", ")}.`;
  if (command === undefined) {
    session.say(`${lacks} Install them there, and run this command again.`);
    return false;
  }
  session.say(`${lacks} This installs them from its distribution:\n\n    ${command}\n`);
  if (!(install ?? (await session.confirm?.("Run it now?")))) {
    session.say("They were not installed. To install them, run this command again with --install.");
    return false;
  }
  session.say("Installing them. This can take some minutes.");
  let output = "";
  const lastLine = (): string => /[^\p{Cc}]*$/u.exec(output.trimEnd().slice(-200))?.[0] ?? "";
  await withProgress(
    session,
    lastLine,
    login.run(script, [], (all) => (output = all)),
  ).catch((cause: unknown) => {
    const advice =
      "The node was not changed. Run the command above on the machine to see all its messages.";
    throw new MachineError(
      "install-failed",
      `the programs were not installed: ${messageOf(cause)}\n${advice}`,
      { cause },
    );
  });
  return true;
}
