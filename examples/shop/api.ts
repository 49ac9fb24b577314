// Accepts orders and shows their state, as JSON.
//   GET /           the order count, the catalogue, the responding replica, and each node's load
//   POST /orders    orders the item in the request body
//   GET /orders/1   the state of an order
import { createServer, type IncomingMessage } from "node:http";
import { hostname } from "node:os";
import { openDatabase } from "./database-client.ts";

interface Answer {
  readonly status: number;
  readonly body: object;
}

const ITEM_CHARS_MAX = 200;
const database = openDatabase();

async function answer(request: IncomingMessage): Promise<Answer> {
  const { method, url = "/" } = request;
  // Does not use the database: if that fails, a new replica of this service would not help.
  if (method === "GET" && url === "/health") return { status: 200, body: {} };
  if (method === "GET" && url === "/") return { status: 200, body: await summary() };
  if (method === "POST" && url === "/orders") return takeOrder(await readBody(request));
  const id = /^\/orders\/(\d{1,15})$/.exec(url)?.[1];
  if (method === "GET" && id !== undefined) return showOrder(id);
  return { status: 404, body: { error: "try GET /, POST /orders or GET /orders/1" } };
}

async function summary(): Promise<object> {
  const [orders, packed, catalogue, nodes] = await Promise.all([
    database("GET", "orders"),
    database("SCARD", "packed"),
    database("LRANGE", "catalogue", 0, -1),
    database("HGETALL", "nodes"),
  ]);
  return {
    orders: Number(orders),
    packed,
    catalogue,
    answeredBy: { version: process.env["VERSION"], host: hostname() },
    loadOfNodes: toObject(nodes),
  };
}

async function takeOrder(item: string): Promise<Answer> {
  if (item === "" || item.length > ITEM_CHARS_MAX) {
    const error = `the request body must contain the item, with at most ${ITEM_CHARS_MAX} characters`;
    return { status: 400, body: { error } };
  }
  const id = String(await database("INCR", "orders"));
  await database("HSET", `order:${id}`, "item", item, "state", "ordered");
  await database("LPUSH", "to-pack", id);
  return { status: 201, body: { id: Number(id), item, state: "ordered" } };
}

async function showOrder(id: string): Promise<Answer> {
  const order = toObject(await database("HGETALL", `order:${id}`));
  return Object.keys(order).length === 0
    ? { status: 404, body: { error: `there is no order ${id}` } }
    : { status: 200, body: { id: Number(id), ...order } };
}

/** Converts a reply of alternating keys and values. */
function toObject(reply: unknown): Record<string, string> {
  const words = reply as readonly string[];
  return Object.fromEntries(
    words.flatMap((key, index) => (index % 2 === 0 ? [[key, words[index + 1]!]] : [])),
  );
}

async function readBody(request: IncomingMessage): Promise<string> {
  let text = "";
  for await (const chunk of request.setEncoding("utf8")) {
    text += chunk as string;
    if (text.length > ITEM_CHARS_MAX) break;
  }
  return text.trim();
}

const server = createServer((request, response) => {
  answer(request)
    .catch((error: unknown): Answer => {
      console.error(String(error));
      return {
        status: 503,
        body: { error: "the database is not available; try again in a few seconds" },
      };
    })
    .then(({ status, body }) => {
      response.writeHead(status, { "content-type": "application/json" });
      response.end(`${JSON.stringify(body)}\n`);
    }, console.error);
});
server.listen(3000);

// The first process of a container does not stop on this signal unless it handles it. Open requests
// are answered first.
process.on("SIGTERM", () => server.close(() => process.exit()));
