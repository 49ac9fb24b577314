// Makes hosts with a running container, says what they are, and waits to be killed.
import { createHosts, loadTestImage } from "../../src/index.ts";
import { tracesOf } from "./traces.ts";

const hosts = await createHosts({ count: 1, engines: true });
await loadTestImage(hosts.all);
await hosts.get("h1").docker(["run", "-d", "waggle-test:1", "sleep", "1000"]);
console.log(JSON.stringify(tracesOf(hosts)));
setInterval(() => undefined, 60_000);
