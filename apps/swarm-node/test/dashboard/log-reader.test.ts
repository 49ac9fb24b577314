import { expect, test } from "vitest";
import { LogReader } from "../../../dashboard/src/logs/log-reader.ts";

const PREFIX =
  "2026-01-02T03:04:05.678000000Z com.docker.swarm.node.id=n,com.docker.swarm.service.id=s,com.docker.swarm.task.id=t ";
const SOURCE = {
  atMs: Date.UTC(2026, 0, 2, 3, 4, 5, 678),
  nodeId: "n",
  serviceId: "s",
  taskId: "t",
};

function frame(stream: number, text: string): Buffer {
  const header = Buffer.from([stream, 0, 0, 0, 0, 0, 0, 0]);
  header.writeUInt32BE(Buffer.byteLength(text), 4);
  return Buffer.concat([header, Buffer.from(text)]);
}

function readByteByByte(reader: LogReader, bytes: Buffer): unknown[] {
  return [...bytes].flatMap((byte) => reader.push(Uint8Array.of(byte)));
}

test("the page reads frames that are split anywhere, and drops colours", () => {
  const bytes = Buffer.concat([
    frame(1, `${PREFIX}grün\n`),
    frame(2, `${PREFIX}\u001b[31mred\u001b[0m\n`),
    frame(3, "incomplete\n"),
  ]);
  const lines = [
    { ...SOURCE, stream: "stdout", text: "grün" },
    { ...SOURCE, stream: "stderr", text: "red" },
    { stream: "notice", text: "incomplete", taskId: undefined },
  ];
  expect(new LogReader(true).push(bytes)).toMatchObject(lines);
  expect(readByteByByte(new LogReader(true), bytes)).toMatchObject(lines);
});

test("the page reads the output of a task with a terminal, which has no frames", () => {
  const bytes = Buffer.from(`${PREFIX}one\r\n${PREFIX}\n${PREFIX}not complete`);
  expect(readByteByByte(new LogReader(false), bytes)).toMatchObject([
    { ...SOURCE, text: "one" },
    { ...SOURCE, text: "" },
  ]);
});
