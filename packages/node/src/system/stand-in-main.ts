import { runNameStandIn } from "@waggle/host-network";

await runNameStandIn(process.argv.slice(2));
