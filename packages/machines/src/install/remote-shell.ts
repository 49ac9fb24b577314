import { quote } from "@waggle/client/internal";
import { MachineFailure, type Ssh } from "@waggle/client/internal/machines";
import { PASSWORD_TRIES } from "../limits.ts";
import type { Session } from "../session.ts";
import { type MachineFacts, gatherFacts } from "./machine-facts.ts";

const PASSWORD_VARIABLE = "WAGGLE_SUDO_PASSWORD";

/** The last password that sudo accepted during a command. It is tried first on the next machine. */
const passwords = new WeakMap<Session, string>();

/**
 * Runs one script as the user who owns the machine's node. Resolves to its output.
 * @throws MachineFailure
 */
export async function runAsOwner(ssh: Ssh, script: string, session: Session): Promise<string> {
  const login = await RemoteShell.open(ssh, await gatherFacts(ssh, session.signal), session);
  return login.run(script);
}

/** Runs scripts on a machine over SSH, as the user who owns its node. */
export class RemoteShell {
  readonly ssh: Ssh;
  readonly facts: MachineFacts;
  /** Whether the node belongs to root. Otherwise it belongs to the user of ssh. */
  readonly isRoot: boolean;
  /** The parent of `bin` and `lib`. */
  readonly prefix: string;
  readonly #session: Session;
  #password: string | undefined;

  private constructor(ssh: Ssh, facts: MachineFacts, session: Session, isRoot: boolean) {
    this.ssh = ssh;
    this.facts = facts;
    this.isRoot = isRoot;
    this.prefix = isRoot ? "/usr/local" : `${facts.home}/.local`;
    this.#session = session;
  }

  /**
   * Opens a shell, and prompts for the sudo password if necessary. An installed node keeps its
   * owner.
   * @throws MachineFailure
   */
  static async open(
    ssh: Ssh,
    facts: MachineFacts,
    session: Session,
    useSudo = true,
  ): Promise<RemoteShell> {
    const { rights, installed } = facts;
    const wantsRoot = installed === undefined ? useSudo : installed === "root";
    const isRoot = rights === "root" || (wantsRoot && rights !== "none");
    const login = new RemoteShell(ssh, facts, session, isRoot);
    if (isRoot && rights === "password") await login.#findPassword();
    return login;
  }

  /** Runs a script, and resolves to its output. @throws MachineFailure */
  async run(
    script: string,
    input: Iterable<string | Uint8Array> = [],
    onOutput?: (output: string) => void,
  ): Promise<string> {
    const password = this.#password;
    // With -k, sudo reads the password even if it remembers one. So the password never reaches the
    // script.
    const sudo = password === undefined ? "sudo -n -H" : "sudo -S -k -p '' -H";
    const needsSudo = this.isRoot && this.facts.rights !== "root";
    const line = `cd / && exec ${needsSudo ? sudo : ""} sh -c ${quote(script)}`;
    function* all(): Generator<string | Uint8Array> {
      if (password !== undefined) yield `${password}\n`;
      yield* input;
    }
    const { signal } = this.#session;
    const { output, failure } = await this.ssh.run(line, { input: all(), signal, onOutput });
    if (failure !== undefined) throw failure;
    return output;
  }

  async #findPassword(): Promise<void> {
    const session = this.#session;
    const { address } = this.ssh;
    const given = passwords.get(session) ?? session.env[PASSWORD_VARIABLE];
    if (given && (await this.#isAccepted(given))) return;
    for (let tries = 0; session.askPassword && tries < PASSWORD_TRIES; tries++) {
      const typed = await session.askPassword(`Password of sudo for ${address.destination}`);
      if (typed === "") break;
      if (await this.#isAccepted(typed)) return;
      session.say("sudo did not take this password.");
    }
    const what = given ? "did not take the password" : "needs a password";
    throw new MachineFailure(
      address,
      `sudo ${what}. The machine was not changed. Type the password on a terminal, or put it into ${PASSWORD_VARIABLE}.` +
        (this.facts.installed
          ? ""
          : " For a node without root and overlay networks, add --no-sudo."),
    );
  }

  async #isAccepted(password: string): Promise<boolean> {
    this.#password = password;
    const isAccepted = await this.run("true").then(
      () => true,
      (error: unknown) => {
        // A lost connection says nothing about the password.
        const isLost = error instanceof MachineFailure && error.kind === "connection";
        if (isLost || this.#session.signal.aborted) throw error;
        return false;
      },
    );
    if (isAccepted) passwords.set(this.#session, password);
    return isAccepted;
  }
}
