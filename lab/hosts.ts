// `npm run hosts up N`: creates N hosts with a Docker Engine each, for manual tests.
// `npm run hosts down` removes them.
import { createHosts, type Host, loadTestImage, removeKeptHosts } from "@waggle/test-hosts";

const USAGE = `usage: npm run hosts up N    N hosts with a Docker Engine each; they stay until you remove them
       npm run hosts down    removes all of them`;

async function up(count: number): Promise<void> {
  const hosts = await createHosts({ count, engines: true, keep: true });
  try {
    await loadTestImage(hosts.all);
  } catch (error) {
    await hosts.close();
    throw error;
  }
  console.log(hosts.all.map(describe).join("\n"));
  console.log("Each has the image waggle-test:1. To remove them: npm run hosts down");
}

function describe(host: Host): string {
  return `${host.name}  ${host.address}
    docker -H unix://${host.engineSocket} ps
    ${host.command(["sh"]).join(" ")}
`;
}

const [command, count, ...more] = process.argv.slice(2);
try {
  if (command === "up" && count !== undefined && more.length === 0) {
    await up(Number(count));
  } else if (command === "down" && count === undefined) {
    const removed = await removeKeptHosts();
    console.log(removed === 0 ? "There were no hosts." : "All hosts are removed.");
  } else {
    console.error(USAGE);
    process.exitCode = 2;
  }
} catch (error) {
  console.error(`waggle: ${error instanceof Error ? error.message : String(error)}`);
  process.exitCode = 1;
}
