import { runFallbackDns } from "../../src/index.ts";

await runFallbackDns(process.argv.slice(2));
