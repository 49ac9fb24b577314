// visitor.ts [URL]: prints `started VERSION` for each task that reports at port 9000. With a URL,
// it also sends requests there, and prints `answers VERSION` or `failed` for each, until its input
// ends.
import { createServer, get } from "node:http";
import { text } from "node:stream/consumers";

const PAUSE_MS = 25;
const TIMEOUT_MS = 5_000;

createServer((request, response) => {
  console.log(`started ${request.url?.slice(1)}`);
  response.end();
}).listen(9000);

function visit(url: string): void {
  if (process.stdin.readableEnded) return;
  new Promise<string>((resolve, reject) => {
    const options = { agent: false, signal: AbortSignal.timeout(TIMEOUT_MS) };
    get(url, options, (response) => resolve(text(response))).on("error", reject);
  })
    .then(
      (version) => console.log(`answers ${version}`),
      () => console.log("failed"),
    )
    .finally(() => setTimeout(visit, PAUSE_MS, url));
}

process.stdin.resume();
if (process.argv[2] !== undefined) visit(process.argv[2]);
