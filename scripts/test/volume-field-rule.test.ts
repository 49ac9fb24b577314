import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Linter } from "eslint";
import ts from "typescript";
import tseslint from "typescript-eslint";
import { expect, it, onTestFinished } from "vitest";
import { volumeFieldRule } from "../volume-field-rule.ts";

const CODE = `
interface VolumeMove { id: string; source?: string; restore?: string }
interface Volume { move?: VolumeMove; partialImportId?: string }
interface Mount { source: string }
declare const volume: Volume, mount: Mount;
declare function update(volume: Volume | undefined): void;
volume.move?.source; // refused
volume["partialImportId"]; // refused
const { restore } = volume.move!; // refused
function isBlocked({ partialImportId }: Volume) {} // refused
update({ ...volume, partialImportId: undefined }); // refused
volume.move?.id;
mount.source;
const { source } = mount;
`;

it("refuses the encoded fields, but not others of the same name", () => {
  const cwd = mkdtempSync(join(tmpdir(), "waggle-lint-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const file = join(cwd, "code.ts");
  writeFileSync(file, CODE);
  const programs = [ts.createProgram([file], { strict: true, noLib: true, types: [] })];
  const config: Linter.Config = {
    files: ["*.ts"],
    languageOptions: { parser: tseslint.parser, parserOptions: { programs, tsconfigRootDir: cwd } },
    plugins: { waggle: { rules: { fields: volumeFieldRule } } },
    rules: { "waggle/fields": "error" },
  };
  const lines = CODE.split("\n");
  const problems = new Linter({ cwd }).verify(CODE, config, file);
  expect(problems.map(({ line }) => lines[line - 1])).toEqual(
    lines.filter((line) => line.endsWith("// refused")),
  );
});
