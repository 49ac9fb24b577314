import { spawnSync } from "node:child_process";
import { mkdir, writeFile } from "node:fs/promises";
import { beforeAll, expect, it } from "vitest";
import { useLocalNode } from "./local-node.ts";

const { cli, pathOf } = useLocalNode();

beforeAll(async () => {
  await cli("service create -d --name web --replicas 0 image");
  await cli("network create front");
});

it.each([
  ["se", ["service", "secret"]],
  ["comp", ["completion"]],
  ["service update --mount-", ["--mount-rm", "--mount-add"]],
  ["service list --js", ["--json"]],
  ["service create --endpoint-mode ", ["vip", "dnsrr"]],
  ["node update --role=w", ["--role=worker"]],
  ["service create --network f", ["front"]],
  ["service update -e A=1 --label-add=a=b -d ", ["web"]],
  ["service rm web ", ["web"]],
  ["explain node ", ["one"]],
  ["service create process --na", []],
  ["secret create key ", []],
  ["--socket /nonexistent/docker.sock service ps ", []],
])("completes %j", async (line, words) => {
  const printed = await cli(`complete -- 'swarm-node ${line}'`);
  expect(printed.match(/^\S+/gm) ?? []).toEqual(words);
});

const LINE = "swarm-node node update --role=w";

/** What each shell does for a Tab after the line. zsh completes only in a terminal. */
const TABS = {
  bash: `source script; COMP_LINE='${LINE}' COMP_POINT=${LINE.length}; _swarm_node; echo "--role=$COMPREPLY"`,
  fish: `source script; complete -C '${LINE}'`,
  zsh: `zmodload zsh/zpty; zpty shell zsh -fi
    zpty -w shell 'autoload compinit; compinit -Du; source ./script; print RE""ADY'; zpty -r shell _ '*READY*'
    zpty -w shell $'${LINE}\\t; exit'; zpty -r shell > /dev/null; cat ran`,
};

for (const [shell, tab] of Object.entries(TABS)) {
  it(`${shell} passes the line on, and offers the answer`, { tags: [shell] }, async () => {
    const cwd = pathOf(shell);
    await mkdir(cwd);
    await writeFile(`${cwd}/script`, await cli(`completion ${shell}`));
    // Starting the real program would take most of the time.
    await writeFile(`${cwd}/answer`, await cli(`complete -- '${LINE}'`));
    const program = `#!/bin/sh\nif [ "$*" = "complete -- ${LINE}" ]; then cat answer; else echo "$3" > ran; fi\n`;
    await writeFile(`${cwd}/swarm-node`, program, { mode: 0o755 });
    const env = { HOME: cwd, PATH: `${cwd}:${process.env["PATH"]}` };
    const { stdout, stderr } = spawnSync(shell, ["-c", tab], {
      cwd,
      env,
      encoding: "utf8",
      timeout: 60_000,
    });
    expect({ stdout, stderr }).toEqual({ stdout: "--role=worker\n", stderr: "" });
  });
}
