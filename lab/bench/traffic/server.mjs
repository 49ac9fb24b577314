// The service under test: HTTP, WebSocket and UDP on `PORT`. On SIGTERM, it finishes its requests
// and closes its connections properly.
import { createSocket } from "node:dgram";
import { createServer } from "node:http";
import { WebSocketServer } from "ws";

const PORT = Number(process.env.PORT);
/** Both delays make sure that answers are under way at each event. */
const SLOW_RESPONSE_MS = 500;
const DATAGRAM_DELAY_MS = 5;
let isStopping = false;

const server = createServer(({ url }, response) => {
  const respond = () => {
    if (isStopping) response.setHeader("connection", "close");
    response.end("ok");
  };
  if (url === "/slow") setTimeout(respond, SLOW_RESPONSE_MS);
  else respond();
});
const sockets = new WebSocketServer({ server }).on("connection", (socket) => {
  socket.on("error", () => undefined);
  socket.on("message", (data) => (isStopping ? socket.close(1001) : socket.send(data)));
});
const datagrams = createSocket("udp4").on("message", (data, { address, port }) => {
  setTimeout(() => datagrams.send(data, port, address), DATAGRAM_DELAY_MS);
});
datagrams.bind(PORT, () => server.listen(PORT));

process.on("SIGTERM", () => {
  isStopping = true;
  sockets.close();
  // `server.close()` would cut idle connections, on which a request may be on its way.
  setInterval(() => server.getConnections((_error, open) => open === 0 && process.exit(0)), 20);
});
