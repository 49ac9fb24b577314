import { userInfo } from "node:os";
import { expect, test } from "vitest";
import { offerPrograms, planPrograms } from "../src/install/prerequisites.ts";
import { createMachine } from "./machine.ts";

const sudo = `#!/bin/sh
[ "$1" = -n ] && echo "sudo: a password is required" >&2 && exit 1
read -r typed; [ "$typed" = 'it is $ecret' ] || exit 1
shift 5; exec "$@"
`;

test("the survey is not misled by the output of a login shell", async () => {
  const node = "#!/bin/sh\necho v22.1.0\n";
  const { survey, home } = await createMachine({ ".nvm/versions/node/v22/bin/node": node });
  const { user, nodes } = await survey();
  expect(user).toBe(userInfo().username);
  expect(nodes).toContainEqual({
    version: "22.1.0",
    path: `${home}/.nvm/versions/node/v22/bin/node`,
  });
});

test.for([
  [sudo, "password"],
  ["#!/bin/sh\necho 'Sorry, user ann may not run sudo on box.' >&2; exit 1\n", "none"],
  ["#!/bin/sh\n", "sudo"],
] as const)("the survey tells how sudo works: %#", async ([script, rights]) => {
  const machine = await createMachine({ "bin/sudo": script, "bin/id": "#!/bin/sh\necho 1000\n" });
  expect(await machine.survey()).toMatchObject({ rights });
});

test("the password is asked for until sudo takes it, and reaches no script", async () => {
  const typed = ["wrong", "it is $ecret"];
  const askPassword = () => Promise.resolve(typed.shift() ?? "");
  const { logIn, said } = await createMachine({ "bin/sudo": sudo }, { askPassword });
  const login = await logIn({ rights: "password" });
  expect(await login.run("echo; cat; echo", ["input"])).toContain("\ninput\n");
  expect(said).toEqual(["sudo did not take this password."]);
  // The next machine of the command gets the same one.
  expect((await logIn({ rights: "password" })).prefix).toBe("/usr/local");
});

test("without a terminal, the password comes from a variable, or the machine is refused", async () => {
  const logIn = async (password?: string) => {
    const env = { WAGGLE_SUDO_PASSWORD: password };
    return (await createMachine({ "bin/sudo": sudo }, { env })).logIn({ rights: "password" });
  };
  expect((await logIn("it is $ecret")).isRoot).toBe(true);
  await expect(logIn("wrong")).rejects.toThrow("sudo did not take the password");
  await expect(logIn()).rejects.toThrow(/needs a password.*WAGGLE_SUDO_PASSWORD.*--no-sudo/);
});

test("an installed node of the user stays one when sudo begins to work", async () => {
  const { logIn, home } = await createMachine();
  expect((await logIn({ rights: "sudo", installed: "user" })).prefix).toBe(`${home}/.local`);
});

test.for([
  [
    "debian",
    "apt-get ip wireguard",
    /--no-remove docker.io; .* --no-install-recommends nftables iptables conntrack wireguard-tools$/,
  ],
  ["fedora", "dnf ip nft iptables wireguard", /yes moby-engine conntrack-tools wireguard-tools$/],
  ["amzn", "dnf ip nft iptables wireguard wg", /yes docker conntrack-tools$/],
  ["rocky", "dnf ip nft iptables wireguard wg", /yes conntrack-tools$/],
  ["alpine", "apk dockerd ip nft iptables conntrack wg", /add wireguard-go$/],
] as const)("%s with %s gets only what it lacks", ([distribution, programs, command]) => {
  const plan = planPrograms({ distribution, programs: programs.split(" ") }, true);
  expect(plan.command).toMatch(command);
  expect(plan.needsOtherDocker).toBe(distribution === "rocky");
});

test("each step of an installation waits for the locks of apt", async () => {
  const apt = `#!/bin/sh
[ -e "$HOME/$1" ] && echo $1 >>"$HOME/done" && exit
touch "$HOME/$1"; echo "E: Could not get lock /var/lib/apt/lists/lock" >&2; exit 100`;
  const { logIn, session } = await createMachine({ "bin/apt-get": apt });
  const login = await logIn({ rights: "root", programs: ["apt-get", "dockerd"] });
  await offerPrograms(login, { encrypts: false, install: true }, session);
  expect(await login.run('cat "$HOME/done"')).toContain("update\ninstall\n");
});

test("programs are installed only with consent, and a failure names its cause", async () => {
  const apt = '#!/bin/sh\necho "E: no $1" >&2; exit 100\n';
  const answers = [false, true];
  const confirm = () => Promise.resolve(answers.shift() ?? false);
  const { logIn, session, said } = await createMachine({ "bin/apt-get": apt }, { confirm });
  const login = await logIn({ rights: "root", programs: ["apt-get", "dockerd"] });
  expect(await offerPrograms(login, { encrypts: false }, session)).toBe(false);
  expect(said.join()).toMatch(/lacks iproute2, nftables.*apt-get install.*--install/s);
  await expect(offerPrograms(login, { encrypts: false }, session)).rejects.toThrow("E: no install");
});
