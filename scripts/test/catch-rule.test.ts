import { Linter } from "eslint";
import { expect, it } from "vitest";
import { catchRule } from "../catch-rule.ts";

function brokenRules(code: string) {
  const problems = new Linter().verify(code, {
    plugins: { waggle: { rules: { catches: catchRule } } },
    rules: { "waggle/catches": "error" },
  });
  return problems.map(({ ruleId }) => ruleId);
}

it.each([
  "read().catch(() => undefined)",
  "read().catch(function (_error) { return []; })",
  "read().then(() => true, () => false)",
  "try { read(); } catch { retry(); }",
  "try { read(); } catch (error) {}",
  "fs.existsSync(path)",
  "isAccessible(path)",
])("refuses %s", (code) => {
  expect(brokenRules(code)).toEqual(["waggle/catches"]);
});

it.each([
  "read().catch(ignoreMissing)",
  "read().catch(({ code }) => log(code))",
  "read().then(() => true)",
  "try { read(); } catch (error) { if (!isDamage(error)) throw error; }",
])("accepts %s", (code) => {
  expect(brokenRules(code)).toEqual([]);
});
