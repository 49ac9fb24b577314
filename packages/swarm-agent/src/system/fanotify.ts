// Linux reports what happens in marked folders; see fanotify(7). Unlike `fs.watch`, this needs no
// event loop, names the inode of a file, and reports opens, closes and lost events.
import { fstatSync, readlinkSync, readSync } from "node:fs";
import { inodeOf, O_PATH, pathOfHandle } from "./descriptors.ts";
import { unlessCodes } from "./files.ts";
import { AT_FDCWD, systemCall } from "./libc.ts";

/** The bits of an event's mask. */
export const FAN = {
  MODIFY: 0x2,
  ATTRIB: 0x4,
  CLOSE_WRITE: 0x8,
  OPEN: 0x20,
  MOVED_FROM: 0x40,
  MOVED_TO: 0x80,
  CREATE: 0x100,
  DELETE: 0x200,
  EVENT_ON_CHILD: 0x800_0000,
  ONDIR: 0x4000_0000,
} as const;

const INIT = { CLOEXEC: 0x1, NONBLOCK: 0x2, UNLIMITED_MARKS: 0x20, REPORT_FID_AND_NAME: 0xe00 };
const MARK = { ADD: 0x1, REMOVE: 0x2 };
/** No mark of ours has this bit, so removing it changes nothing. */
const CLOSE_NOWRITE = 0x10;
const INFO = { FID: 1, DFID_NAME: 2 };
/** An information record has a header and the ID of the file system before its file handle. */
const HANDLE_OFFSET = 12;
const HANDLE_HEADER_BYTES = 8;
const O_CLOEXEC = 0o2000000;

const buffer = Buffer.allocUnsafeSlow(64 * 1024);

/** One or more operations of one process. Its buffers are valid until the next event. */
export interface FileEvent {
  mask: number;
  pid: number;
  /** The handle of the folder. Absent in the event that reports an overflow of the queue. */
  folder?: Buffer;
  /** The name in that folder, with one character per byte, or `.` for the folder itself. */
  name?: string;
  /** The handle of the file, unless the event is about a folder or a name. */
  file?: Buffer;
}

/** Opens a queue of events. It needs root and Linux 5.9. */
export function openEventQueue(): number {
  const flags = INIT.CLOEXEC | INIT.NONBLOCK | INIT.UNLIMITED_MARKS | INIT.REPORT_FID_AND_NAME;
  return systemCall("fanotify_init", flags, 0);
}

export function markFolder(queue: number, fd: number, mask: number): void {
  systemCall("fanotify_mark", queue, MARK.ADD, BigInt(mask), AT_FDCWD, pathOfHandle({ fd }));
}

/** A mark ends when its folder is deleted or unmounted. */
export function isMarked(queue: number, fd: number): boolean {
  const [mask, path] = [BigInt(CLOSE_NOWRITE), pathOfHandle({ fd })];
  const remove = (): number =>
    systemCall("fanotify_mark", queue, MARK.REMOVE, mask, AT_FDCWD, path);
  return unlessCodes(["ENOENT"], remove) !== undefined;
}

/** Yields events until the queue is empty. */
export function* readEvents(queue: number): Generator<FileEvent> {
  for (;;) {
    const bytes = unlessCodes(["EAGAIN"], () => readSync(queue, buffer));
    if (bytes === undefined) return;
    for (let at = 0; at < bytes; at += buffer.readUInt32LE(at)) {
      yield parseEvent(buffer.subarray(at, at + buffer.readUInt32LE(at)));
    }
  }
}

/**
 * The current path of a folder, with one character per byte. `undefined` if it was deleted.
 * @param mount - Any open folder of its mount.
 */
export function pathOfFolder(mount: number, handle: Buffer): string | undefined {
  return withHandle(mount, handle, (fd) => readlinkSync(pathOfHandle({ fd }), "latin1"));
}

/** As {@link pathOfFolder}, for the `DEVICE:INODE` of a file. */
export function inodeOfFile(mount: number, handle: Buffer): string | undefined {
  return withHandle(mount, handle, (fd) => inodeOf(fstatSync(fd, { bigint: true })));
}

function withHandle<T>(mount: number, handle: Buffer, use: (fd: number) => T): T | undefined {
  const open = (): number => systemCall("open_by_handle_at", mount, handle, O_PATH | O_CLOEXEC);
  const fd = unlessCodes(["ESTALE", "ENOENT"], open);
  if (fd === undefined) return undefined;
  try {
    return use(fd);
  } finally {
    systemCall("close", fd);
  }
}

function parseEvent(record: Buffer): FileEvent {
  const event: FileEvent = { mask: record.readUInt32LE(8), pid: record.readInt32LE(20) };
  for (let at = record.readUInt16LE(6); at < record.length; at += record.readUInt16LE(at + 2)) {
    const start = at + HANDLE_OFFSET;
    const end = start + HANDLE_HEADER_BYTES + record.readUInt32LE(start);
    if (record[at] === INFO.FID) event.file = record.subarray(start, end);
    if (record[at] !== INFO.DFID_NAME) continue;
    event.folder = record.subarray(start, end);
    event.name = record.toString("latin1", end, record.indexOf(0, end));
  }
  return event;
}
