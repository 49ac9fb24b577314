import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { createProgram } from "../../../src/cli/program.ts";

it.each(["--env-file", "--env-from"])(
  "stack config prints a project without a node, with %s",
  async (flag) => {
    const folder = await mkdtemp(join(tmpdir(), "stack-config-"));
    onTestFinished(() => rm(folder, { recursive: true }));
    const [base, override, variables] = ["a.yaml", "b.yaml", "variables"].map((name) =>
      join(folder, name),
    );
    await writeFile(base!, "services: {web: {image: 'web:$TAG', profiles: [all], build: .}}");
    await writeFile(override!, "services: {web: {user: $USER$UNSET}}");
    await writeFile(variables!, "TAG=1");
    const printed = { out: "", err: "" };
    const program = createProgram({
      out: (text) => (printed.out += text),
      err: (text) => (printed.err += text),
      env: { USER: "me" },
      signal: new AbortController().signal,
    });
    const options = [
      "--name",
      "shop",
      "--profile",
      "all",
      "--project-directory",
      join(folder, "app"),
      "--json",
    ];
    await program.parseAsync(
      ["stack", "config", "-f", base!, "-f", override!, flag, variables!, ...options],
      { from: "user" },
    );
    expect(JSON.parse(printed.out)).toMatchObject({
      name: "shop",
      services: { web: { image: "web:1", user: "me", build: { context: join(folder, "app") } } },
    });
    expect(printed.err).toBe(`${override}:1: the variable UNSET is not set, so it is empty.\n`);
  },
);
