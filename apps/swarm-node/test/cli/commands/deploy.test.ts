import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { mkdir, writeFile } from "node:fs/promises";
import type { ClientRequest } from "node:http";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { createProgram } from "../../../src/cli/program.ts";
import { messageOf } from "../../../src/errors.ts";
import type { CliIo } from "../../../src/io/cli-io.ts";
import { TIMEOUT_MS, useLocalNode } from "../local-node.ts";

const COMPOSE = `
name: notes
services:
  app:
    image: process
    build: .
    command: sh app.sh
    restart: "no"
    environment: { TOKEN: "\${TOKEN:-first-token}" }
    deploy: { update_config: { monitor: 1s, order: stop-first } }
`;

describe("deploy", { timeout: TIMEOUT_MS }, () => {
  const { cli, pathOf } = useLocalNode();
  const writeApp = (text: string) => writeFile(pathOf("project/app.sh"), text);
  const history = async () => JSON.parse(await cli("stack history notes --json")) as unknown[];

  /** Resolves to all that it printed, and its error. */
  async function deploy(flags: string[], io: Partial<CliIo> = {}): Promise<string> {
    let printed = "";
    const print = (text: string) => (printed += text);
    const env = { WAGGLE_DATA_DIR: pathOf(""), XDG_CACHE_HOME: pathOf("cache"), ...io.env };
    await createProgram({ out: print, err: print, signal: AbortSignal.any([]), ...io, env })
      .parseAsync(["deploy", "-f", pathOf("project/compose.yaml"), ...flags], { from: "user" })
      .catch((error: unknown) => print(`error: ${messageOf(error)}`));
    return printed;
  }

  beforeAll(async () => {
    await mkdir(pathOf("project"));
    await writeFile(pathOf("project/compose.yaml"), COMPOSE);
    await writeApp("echo first; exec sleep 600");
  });

  test("changes nothing in a dry run, without a terminal, or after a no", async () => {
    expect(await deploy(["--dry-run"])).toMatch(/\+ create service notes_app\n[^]*restarts\.\n/);
    expect(await deploy([])).toMatch(/^error: there is no terminal.*--yes/m);
    const confirm = () => Promise.resolve(false);
    expect(await deploy([], { confirm })).toContain("error: the plan was not applied");
    expect(JSON.parse(await cli("stack ls --json"))).toEqual([]);
  });

  const numbered = (count: number, value: unknown) =>
    Object.fromEntries(Array.from({ length: count }, (_, at) => [`n${at}`, value]));
  const app = { image: "process", command: "a" };
  const long = "a".repeat(100_000);

  test.each([
    ["services.n99: the stack has 602 services, more than 600", numbered(601, app)],
    ["services.a.environment: expected a list", { a: { ...app, environment: numbered(5000, "") } }],
    ["services.a: the service has", { a: { ...app, environment: numbered(5, long) } }],
    ["services.n10: the stack is too large", numbered(16, { ...app, environment: { long } })],
  ])("names the file of a refusal for size: %s", async (text, services) => {
    await writeFile(pathOf("large.yaml"), JSON.stringify({ services }));
    expect(await deploy(["--dry-run", "-f", pathOf("large.yaml")])).toContain(
      `large.yaml:1: ${text}`,
    );
  });

  test("runs the folder after a yes, and a second time restarts nothing", async () => {
    const confirm = () => Promise.resolve(true);
    const paths: string[] = [];
    const note = (event: unknown) => paths.push((event as { request: ClientRequest }).request.path);
    subscribe("http.client.request.created", note);
    onTestFinished(() => void unsubscribe("http.client.request.created", note));
    expect(await deploy(["-m", "Go live"], { confirm })).toMatch(
      /Revision 1 of notes is deployed\.\nnotes has \d risks: quorum, no-backup, no-alerts.*\n$/,
    );
    // The earlier risks are not read beside the first requests, on a second connection.
    expect(paths.join()).toMatch(/^(?!.*status.*plan).*plan.*status.*notes\/deploy/);
    await expect.poll(() => cli("stack logs --raw notes")).toBe("first\n");
    expect(await deploy(["--yes", "-m", "Again"])).toMatch(
      /No changes[^]*revision 1 keeps its commit/,
    );
    expect(JSON.parse(await cli("stack ps notes --json"))).toHaveLength(1);
    expect(await cli("stack ls")).toMatch(/^notes +1\/1 ready +1 +deployed/m);
  });

  test("names a changed variable without its value", async () => {
    const plan = await deploy(["--dry-run"], { env: { TOKEN: "second-token" } });
    expect(plan).toContain(
      "~ update service notes_app (restarts 1 task)\n      variable TOKEN gets another value\n",
    );
    expect(plan).not.toMatch(/-token/);
  });

  test("shows the last lines of a failed task, and rolls back", async () => {
    await writeApp("echo no such table; exit 7");
    const output = await deploy(["--yes", "--message", "Drop\na table"]);
    expect(output).toContain('  from revision 1, "Go live"\n  to revision 2, "Drop a table"\n');
    expect(output).toMatch(
      /notes_app failed: .*7[^]*\| no such table\n[^]*error: revision 2 of notes failed. The stack is back at revision 1/,
    );
    expect(await history()).toMatchObject([
      { State: "deployed" },
      { State: "failed" },
      { State: "deployed", RollbackTo: 1 },
    ]);
    expect(await cli("stack history notes")).toMatch(/^3 .*\(rollback to 1\) +Go live$/m);
  });

  test("a rollback replaces a deployment that was not awaited", async () => {
    await writeApp("echo second; exec sleep 600");
    expect(await deploy(["--yes", "--detach"])).toContain("deploy revision 4");
    // Until the managers have written the service, the rollback would have no plan.
    await expect.poll(() => deploy(["--dry-run"]), { timeout: 60_000 }).toContain("No changes");
    expect(await cli("stack rollback --yes --detach notes")).toContain('to revision 3, "Go live"');
    expect((await history()).at(-1)).toMatchObject({ Number: 5, RollbackTo: 3 });
  });

  test("two deployments at once take turns", async () => {
    const tokens = ["one", "two"];
    const outputs = await Promise.all(tokens.map((TOKEN) => deploy(["--yes"], { env: { TOKEN } })));
    for (const output of outputs) expect(output).toMatch(/of notes is deployed\.\n$/);
    expect((await history()).slice(-3)).toMatchObject(
      [5, 6, 7].map((number) => ({ Number: number, State: "deployed" })),
    );
  });

  test("stack rm removes it", async () => {
    await cli("stack rm notes");
    expect(JSON.parse(await cli("stack ls --json"))).toEqual([]);
    await expect(cli("stack ps notes")).rejects.toThrow("no service belongs to a stack notes");
  });
});
