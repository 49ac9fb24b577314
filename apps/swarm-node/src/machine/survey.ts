import { MachineFailure, type Ssh } from "@waggle/client/internal/machines";

/** What a machine offers to the user of ssh. */
export interface Survey {
  readonly user: string;
  /** The ids of the groups of this login. */
  readonly groups: readonly number[];
  /** How the node gets its rights. `user`: it has only those of the user. */
  readonly rights: "root" | "sudo" | "user";
  /** The parent of `bin` and `lib`. */
  readonly prefix: string;
  /** The path of a Node that is new enough. */
  readonly node: string;
  /** The machine's address in this connection. */
  readonly address: string;
}

/** Version managers add their Node to the PATH only in an interactive shell, so their folders are searched too. */
const SCRIPT = String.raw`
echo; echo "user=$(id -un)"; echo "groups=$(id -G)"; echo "home=$HOME"; echo "connection=$SSH_CONNECTION"
if [ "$(id -u)" = 0 ]; then echo rights=root
elif [ -d "$HOME/.local/lib/waggle" ] && [ ! -d /usr/local/lib/waggle ]; then echo rights=user
elif sudo -n true 2>/dev/null </dev/null; then echo rights=sudo
else echo rights=user; fi
try() {
  [ -x "$1" ] && found=$("$1" -p 'process.versions.node + " " + process.execPath' 2>/dev/null </dev/null) || return 1
  case $found in [0-9].*|1[0-9].*|20.[0-7].*) echo "old=$found"; return 1;; esac
  echo "node=$found"
}
for node in "$(command -v node)" /usr/local/bin/node /usr/bin/node /usr/bin/nodejs /opt/*/bin/node /snap/bin/node; do
  try "$node" && exit
done
try "$("$SHELL" -lc 'command -v node' 2>/dev/null </dev/null | tail -n 1)" && exit
for node in "$HOME"/.nvm/versions/node/*/bin/node "$HOME"/.volta/tools/image/node/*/bin/node \
  "$HOME"/.local/share/fnm/node-versions/*/installation/bin/node "$HOME"/.local/share/mise/installs/node/*/bin/node \
  "$HOME"/.asdf/installs/nodejs/*/bin/node "$HOME"/.local/bin/node /usr/local/lib/waggle/bin/node; do
  try "$node" && exit
done
exit 0
`;

/** Changes nothing. @throws MachineFailure, also if the machine has no usable Node. */
export async function surveyMachine(ssh: Ssh, signal: AbortSignal): Promise<Survey> {
  const { output, failure } = await ssh.run("exec sh", { input: SCRIPT, signal });
  if (failure !== undefined) throw failure;
  const valueOf = (key: string): string => new RegExp(`^${key}=(.*)$`, "m").exec(output)?.[1] ?? "";
  const node = valueOf("node").replace(/^\S+ /, "");
  if (node === "") {
    const old = valueOf("old").replace(" ", " at ");
    throw new MachineFailure(
      ssh.address,
      `swarm-node needs Node 20.8 or newer, and this machine has ${old === "" ? "none" : `only ${old}`}. Nothing was changed.` +
        " Install it there, then run this command again: `apt-get install nodejs` on Debian 13 or Ubuntu 26.04," +
        " `dnf install nodejs` on Fedora, `apk add nodejs` on Alpine, or see https://nodejs.org/en/download.",
    );
  }
  const rights = valueOf("rights") as Survey["rights"];
  return {
    user: valueOf("user"),
    groups: valueOf("groups").split(" ").map(Number),
    rights,
    prefix: rights === "user" ? `${valueOf("home")}/.local` : "/usr/local",
    node,
    address: valueOf("connection").split(" ")[2] ?? "",
  };
}
