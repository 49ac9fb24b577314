// Receives webhooks on the port in its argument, and prints the body of each.
import { createServer } from "node:http";
import { text } from "node:stream/consumers";

createServer((request, response) => {
  void text(request)
    .then(console.log, () => undefined)
    .finally(() => response.end());
}).listen(Number(process.argv[2]));
