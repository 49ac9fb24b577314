import { runFallbackDns } from "@waggle/host-network";

await runFallbackDns(process.argv.slice(2));
