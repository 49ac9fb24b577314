// A process with a network of its own: a server at port 80, and a client as its parent says.
import { createSocket } from "node:dgram";
import type { Socket as DatagramSocket } from "node:dgram";
import { Resolver } from "node:dns/promises";
import { once } from "node:events";
import { connect, createServer, isIPv6 } from "node:net";
import type { Socket } from "node:net";
import { decode, encode } from "dns-packet";
import { Forwarder } from "../../src/dns/forwarder.ts";
import { answerCalls } from "./remote-calls.ts";

const name = process.argv[2]!;
const timeoutMs = 20_000;

// Says its name and who asks, for each piece of data that comes; or sends without an end, until it
// is told to stop.
const server = createServer((socket) => {
  let isStopped = false;
  // Slowly, for the machine has other things to do.
  const send = (): void => {
    if (isStopped) return;
    socket.write(Buffer.alloc(65_536));
    setTimeout(send, 5);
  };
  const answer = (data: Buffer): void => {
    if (String(data) === "stop") {
      isStopped = true;
      socket.end("the end");
    } else if (String(data) === "reset") {
      socket.resetAndDestroy();
    } else if (String(data) === "stay") {
      socket.allowHalfOpen = true;
      socket.once("end", () => socket.write("still here"));
    } else if (String(data) === "download") {
      send();
    } else {
      socket.write(`${name} to ${socket.remoteAddress}`);
    }
  };
  socket.on("error", () => (isStopped = true)).on("data", answer);
});
const datagrams = createSocket("udp4");
const datagrams6 = createSocket({ type: "udp6", ipv6Only: true });
const heldAnswers: (() => void)[] = [];
const lateAnswers: string[] = [];
const received = new Set<string>();
for (const socket of [datagrams, datagrams6]) {
  socket.on("message", (data, { address, port }) => {
    received.add(String(data));
    if (String(data) === "later") {
      heldAnswers.push(() => socket.send(`late ${name}`, port, address));
    } else socket.send(`${name} to ${address}`, port, address);
  });
}

const connections = new Map<number, Socket | DatagramSocket>();

async function ask(socket: Socket | DatagramSocket, withinMs = timeoutMs): Promise<string> {
  const answer = once(socket, socket instanceof DatagramSocketClass ? "message" : "data", {
    signal: AbortSignal.timeout(withinMs),
  });
  if ("write" in socket) socket.write("hello\n\n");
  else socket.send("hello");
  return String((await answer)[0]);
}

const DatagramSocketClass = datagrams.constructor as abstract new () => DatagramSocket;

async function open(
  protocol: string,
  address: string,
  port: number,
  withinMs = timeoutMs,
): Promise<number> {
  const type = isIPv6(address) ? "udp6" : "udp4";
  const socket = protocol === "tcp" ? connect(port, address) : createSocket(type);
  if (!("write" in socket)) socket.connect(port, address);
  await once(socket, "connect", { signal: AbortSignal.timeout(withinMs) });
  socket.on("error", () => undefined);
  socket.on("message", (data: Buffer) => {
    if (String(data).startsWith("late")) lateAnswers.push(String(data));
  });
  connections.set(connections.size + 1, socket);
  return connections.size;
}

answerCalls({
  listen: async (withIpv6 = false) => {
    await once(server.listen(80, "0.0.0.0"), "listening");
    datagrams.bind(80);
    await once(datagrams, "listening");
    if (!withIpv6) return;
    const server6 = createServer((socket) => server.emit("connection", socket));
    await once(server6.listen({ port: 80, host: "::", ipv6Only: true }), "listening");
    await once(datagrams6.bind(80), "listening");
  },
  /** Sends a datagram, and expects no answer. */
  send: (text: string, address: string, port: number) =>
    new Promise<void>((resolve) => {
      const socket = createSocket("udp4");
      socket.send(text, port, address, () => socket.close(resolve));
    }),
  /** Sends a datagram from one of its addresses, or from any. Resolves also if it cannot. */
  knock: async (text: string, address: string, port: number, from: string) => {
    const socket = createSocket(isIPv6(address) ? "udp6" : "udp4");
    await once(socket.bind(0, from || undefined), "listening");
    await new Promise((resolve) => socket.send(text, port, address, resolve));
    socket.close();
  },
  /** Whether its server has received this datagram. */
  hasGot: (text: string) => received.has(text),
  /** Answers at another port, in the name of another program. */
  serve: async (port: number, host = "0.0.0.0") => {
    const other = createServer((socket) => {
      socket.on("error", () => undefined).end(`another program to ${socket.remoteAddress}`);
    });
    await once(other.listen(port, host), "listening");
    const socket = createSocket(isIPv6(host) ? "udp6" : "udp4").on("message", (_, from) => {
      socket.send(`another program to ${from.address}`, from.port, from.address);
    });
    await once(socket.bind(port, host), "listening");
  },
  /** Resolves with the name of the server that answers, with `refused`, or with another error. */
  whoAnswers: async (protocol: string, address: string, port: number) => {
    try {
      const answer = await ask(connections.get(await open(protocol, address, port))!);
      return answer.replace(/ to .*/, "");
    } catch (error) {
      const { code = "" } = error as NodeJS.ErrnoException;
      return code === "ECONNREFUSED" ? "refused" : code;
    }
  },
  /** A name server that has one answer to everything. */
  serveNames: async (port: number) => {
    const names = createSocket("udp4").bind(port, "0.0.0.0");
    await once(names, "listening");
    names.on("message", (bytes, from) => {
      const { id = 0, questions = [] } = decode(bytes);
      const answers = [{ type: "A", name: questions[0]!.name, data: "192.0.2.80" }] as const;
      const response = encode({ type: "response", id, questions, answers: [...answers] });
      names.send(response, from.port, from.address);
    });
  },
  /** Opens a connection that stays. */
  open,
  /**
   * Connects from this port, asks, and makes the server reset the connection. Resolves with the
   * answer.
   */
  askUntilReset: async (localPort: number, host: string, port: number) => {
    const socket = connect({ localPort, host, port });
    const answer = await ask(socket);
    socket.write("reset");
    await once(socket, "error");
    return answer;
  },
  /**
   * Closes its own side of a connection. Resolves when the server has answered on the other side.
   */
  halfClose: async (connection: number) => {
    const socket = connections.get(connection) as Socket;
    await once(socket.end("stay"), "data", { signal: AbortSignal.timeout(timeoutMs) });
  },
  /** Says something on an open connection and resolves with the answer. */
  ask: (connection: number, withinMs?: number) => ask(connections.get(connection)!, withinMs),
  /** Sends a datagram that is answered only after `answerNow`. Resolves when it has arrived. */
  askForLater: async (connection: number) => {
    const socket = connections.get(connection) as DatagramSocket;
    socket.send("later");
    await ask(socket);
  },
  /** Whether a connection has ended. Sends nothing. */
  isClosed: (connection: number) => (connections.get(connection) as Socket).destroyed,
  lateAnswers: () => lateAnswers,
  answerNow: () => heldAnswers.splice(0).forEach((answer) => answer()),
  /** A new connection for each question. */
  askAll: async (times: number, protocol: string, address: string, port: number) => {
    const answers: string[] = [];
    for (let time = 0; time < times; time += 1) {
      const socket = connections.get(await open(protocol, address, port))!;
      answers.push(await ask(socket));
      // A UDP socket stays open. Otherwise a later one could get its port, and continue its flow to
      // the same task.
      if ("destroy" in socket) socket.destroy();
    }
    return answers.sort();
  },
  /** Begins a download without an end on an open connection. */
  download: (connection: number) => {
    (connections.get(connection) as Socket).resume().write("download");
  },
  /** Resolves once more of a download has come than could have been under way. */
  receiveMore: async (connection: number) => {
    const signal = AbortSignal.timeout(timeoutMs);
    const socket = connections.get(connection) as Socket;
    for (const end = socket.bytesRead + 2_000_000; socket.bytesRead < end;) {
      await once(socket, "data", { signal });
    }
  },
  /** Ends a download. Resolves with the last bytes. */
  finish: async (connection: number) => {
    const socket = connections.get(connection) as Socket;
    let last = "";
    socket
      .on("data", (data: Buffer) => (last = (last + String(data.subarray(-7))).slice(-7)))
      .write("stop");
    await once(socket, "end", { signal: AbortSignal.timeout(timeoutMs) });
    return last;
  },
  /** Has a question passed on to other name servers. */
  forward: async (servers: string[]) => {
    const answer = await new Forwarder(() => servers).forward(Buffer.alloc(12, 1), "udp");
    return answer === undefined ? "no answer" : "an answer";
  },
  resolve: async (nameServers: string[], question: string, type: string) => {
    const resolver = new Resolver({ timeout: 5_000, tries: 1 });
    resolver.setServers(nameServers);
    return resolver.resolve(question, type);
  },
});
