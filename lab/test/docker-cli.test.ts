import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { describe, expect, test } from "vitest";
import { parsePage, renderPage } from "../docker-cli/page.ts";
import { optionsIn, readCommands, readVersion, subcommandsIn } from "../docker-cli/read-help.ts";

const page = join(resolve(import.meta.dirname, "..", ".."), "docs", "reference", "DOCKER-CLI.md");

describe("docs/reference/DOCKER-CLI.md", () => {
  test(
    "lists all commands and options of the installed docker",
    { tags: ["docker"] },
    ({ skip }) => {
      const text = readFileSync(page, "utf8");
      const version = readVersion("docker");
      // Other releases have other options. CI checks its own in any case.
      const isOther = process.env["CI"] === undefined && !text.includes(` ${version}`);
      skip(isOther, `the page does not describe Docker ${version}`);
      const listed = parsePage(text);
      const missing = [...readCommands("docker")].flatMap(([command, options]) =>
        [command, ...options.map((option) => `${command} ${option}`)].filter(
          (name) => !listed.has(name),
        ),
      );
      expect(missing, "run npm run docker-cli").toEqual([]);
    },
  );

  test("can be read again", () => {
    const works = { refusal: undefined, fault: undefined };
    const text = renderPage(
      new Map([
        [
          "28.0.0",
          [
            { command: "node ls", option: "", ...works },
            { command: "node ls", option: "--filter", ...works },
            { command: "swarm ca", option: "", refusal: "no | certificates", fault: undefined },
          ],
        ],
        ["29.0.0", [{ command: "node ls", option: "--new", ...works }]],
      ]),
    );
    expect(text).toContain("`--new` (29.0.0)");
    expect([...parsePage(text)]).toEqual([
      ["node ls", "works"],
      ["node ls --filter", "works"],
      ["node ls --new", "works"],
      ["swarm ca", "refused"],
    ]);
  });
});

test("commands and options are read from the help", () => {
  const help = `Usage:  docker node COMMAND

Commands:
  ls          List nodes
  rm          Remove nodes

Options:
  -f, --filter filter   Filter, such as --not-an-option
      --ipv4            With a number
`;
  expect(subcommandsIn(help)).toEqual(["ls", "rm"]);
  expect(optionsIn(help)).toEqual(["--filter", "--ipv4"]);
});
