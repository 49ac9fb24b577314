import { runNameStandIn } from "../../src/index.ts";

await runNameStandIn(process.argv.slice(2));
