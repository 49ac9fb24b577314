// Asks the service `counter` for the number of this visit.
import { createServer } from "node:http";

const replica = process.env.WAGGLE_TASK_SLOT ?? "?";
const server = createServer(async (request, response) => {
  // So that a browser reaches another replica each time.
  response.setHeader("connection", "close");
  try {
    const answer = await fetch(`http://${process.env.COUNTER_ADDRESS}/`);
    response.end(`Visit ${await answer.text()}\nAnswered by replica ${replica}\n`);
  } catch {
    response.writeHead(503).end("The counter does not answer\n");
  }
});
server.listen(process.env.PORT, process.env.HOST, () => console.log("listening"));
process.on("SIGTERM", () => server.close(() => process.exit(0)));
