// Opens a connection every 5 ms. Prints its start in Unix milliseconds and whether it failed, one
// line for each.
//   connect.ts ADDRESS PORT
import { connect } from "node:net";

const INTERVAL_MS = 5;
/**
 * Less than a second: after that time TCP repeats a lost first packet. Such a connection counts as
 * failed.
 */
const TIMEOUT_MS = 900;

const [host, port] = process.argv.slice(2);

setInterval(() => {
  const begunAt = Date.now();
  const socket = connect({ host, port: Number(port) });
  const timer = setTimeout(() => socket.destroy(new Error("no answer")), TIMEOUT_MS);
  socket.once("connect", () => {
    console.log(`${begunAt} connected`);
    // With a reset, the port does not stay in TIME-WAIT.
    socket.resetAndDestroy();
  });
  socket.once("error", () => console.log(`${begunAt} failed`));
  socket.once("close", () => clearTimeout(timer));
}, INTERVAL_MS);
