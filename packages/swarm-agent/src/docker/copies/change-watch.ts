import { closeSync, constants, fstatSync, openSync, readlinkSync, statfsSync } from "node:fs";
import { isSystemError, textOf } from "../../errors.ts";
import { pathOfHandle } from "../../system/descriptors.ts";
import { FAN, type FileEvent, inodeOfFile, isMarked, markFolder } from "../../system/fanotify.ts";
import { openEventQueue, pathOfFolder, readEvents } from "../../system/fanotify.ts";
import { canListWritableInodes, listWritableInodes } from "../../system/file-writers.ts";
import { systemCall } from "../../system/libc.ts";

/** ext4, XFS and btrfs. Other file systems can change without events, or without new times. */
const WATCHED_FILE_SYSTEMS = [0xef53, 0x58465342, 0x9123683e];

const OTHER_FILE_SYSTEM = "the files are on several file systems";
/** Before Linux 6.6, writes through an overlay cause no event in its upper folder. */
const OVERLAY = "a volume has the files of an overlay file system";

const NAME_EVENTS = FAN.CREATE | FAN.DELETE | FAN.MOVED_FROM | FAN.MOVED_TO;
/**
 * The events of each queue. One queue for both would also get the opens of folders, and overflow
 * whenever a program lists a large volume.
 */
const MASKS = [
  FAN.EVENT_ON_CHILD | FAN.ONDIR | NAME_EVENTS | FAN.ATTRIB | FAN.MODIFY,
  FAN.EVENT_ON_CHILD | FAN.OPEN | FAN.CLOSE_WRITE,
];

/** A queue that yields more events at once fills faster than it is read. */
const EVENTS_AT_ONCE_MAX = 100_000;
/** Looking at this many files costs less than finding out which of them are still open. */
const OPENED_FILES_MAX = 500;

/** What the node keeps of a watch between two copies. The kernel queues the events meanwhile. */
export interface WatchState {
  /**
   * The descriptors of the queues, or zeros. The memory is shared, so that the main thread can
   * close them however the copy ends.
   */
  readonly queues: Int32Array;
  /** What a copy has left for the next one. */
  kept?: KeptWatch | undefined;
}

interface KeptWatch {
  readonly copyId: string;
  readonly suspects: Suspects;
  readonly opened: ReadonlySet<string>;
  /** Why the volumes cannot be watched. */
  readonly obstacle: string | undefined;
}

/** What may have changed. A path begins with the name of its volume. */
export interface Suspects {
  /** Entries, each with all that is below it. */
  readonly trees: Set<string>;
  readonly paths: Set<string>;
  readonly inodes: Set<string>;
}

/** A volume. `root` is its folder, with one character per byte. */
export interface WatchedVolume {
  readonly name: string;
  readonly root: string;
}

/**
 * Learns from the kernel which entries may have changed. It only narrows the search: stamps decide.
 * In any doubt, it suspects whole volumes.
 *
 * Writes through `mmap` or AIO cause no event, but need an open file. So a file stays suspect from
 * its open until no process can write to it any more, and its last close is an event again.
 */
export class ChangeWatch implements Disposable {
  readonly #state: WatchState;
  readonly #queues: Int32Array;
  readonly #volumes: readonly WatchedVolume[];
  /** The open folder of each volume. */
  readonly #roots: number[] = [];
  #device: number | undefined;
  #obstacle: string | undefined;
  #suspects: Suspects;
  /** The inodes that a process may have open for writing. */
  #opened: Set<string>;
  /** The link counts of the files with several names that this copy has looked at, by inode. */
  readonly #linked = new Map<string, number>();

  /** Continues the watch in `state` if it belongs to the copy `base`, and else starts a new one. */
  constructor(volumes: readonly WatchedVolume[], base: string, state: WatchState) {
    this.#volumes = volumes;
    this.#queues = state.queues;
    this.#state = state;
    const kept = state.kept?.copyId === base && this.isActive ? state.kept : undefined;
    // A copy that fails has taken events away.
    state.kept = undefined;
    this.#suspects = kept?.suspects ?? noSuspects();
    this.#opened = new Set(kept?.opened);
    if (kept === undefined) this.#stop();
    this.#orStop(() => this.#start());
  }

  /** False if the kernel cannot watch these volumes. Then all of them are always suspect. */
  get isActive(): boolean {
    return this.#queues[0] !== 0;
  }

  /** Watches an open folder. Its entries can change unnoticed only before this call. */
  addFolder(fd: number): void {
    if (!this.isActive) return;
    this.#orStop(() => {
      const { dev, mode } = fstatSync(fd);
      if (dev !== this.#device) this.#stop(OTHER_FILE_SYSTEM);
      else if (isOverlayWorkFolder(fd, mode)) this.#stop(OVERLAY);
      else for (const [at, mask] of MASKS.entries()) markFolder(this.#queues[at] ?? 0, fd, mask);
    });
  }

  /** Notes a file whose open may have preceded the watch of its folder. */
  addFile(inode: string): void {
    if (this.isActive) this.#opened.add(inode);
  }

  /** Notes a file with several names. Those outside the volumes get no events. */
  addLinkedFile(inode: string, links: number): void {
    if (this.isActive) this.#linked.set(inode, links);
  }

  /** Empties the queues. Call it often while reading files, because that causes events too. */
  readEvents(): void {
    if (!this.isActive) return;
    const folders = new Map<string, string | undefined>();
    let count = 0;
    try {
      for (const queue of this.#queues) {
        for (const event of readEvents(queue)) {
          if (++count > EVENTS_AT_ONCE_MAX) break;
          // An event without a folder reports that the queue has overflowed.
          if (event.folder === undefined) this.#suspectAll();
          else this.#note(event, event.folder, folders);
        }
      }
      if (count > EVENTS_AT_ONCE_MAX) this.#suspectAll();
    } catch (error) {
      if (!isSystemError(error)) throw error;
      this.#suspectAll();
    }
  }

  /** What may have changed since the last call. */
  takeSuspects(): Suspects {
    this.readEvents();
    if (!this.isActive) this.#suspectAll();
    const suspects = this.#suspects;
    this.#suspects = noSuspects();
    for (const inode of this.#opened) suspects.inodes.add(inode);
    return suspects;
  }

  /** Forgets the files that are closed, if there are many. Too slow for a pause. */
  forgetClosedFiles(): void {
    if (this.#opened.size <= OPENED_FILES_MAX) return;
    this.#orStop(() => {
      const writable = listWritableInodes().values();
      const inodes = new Set(writable.map((number) => `${this.#device}:${number}`));
      this.#opened = this.#opened.intersection(inodes);
    });
  }

  /**
   * Lets the copy after `copyId` continue this watch.
   * @param countNames - How many names an inode has in the volumes.
   */
  keepFor(copyId: string, unsent: Iterable<string>, countNames: (inode: string) => number): void {
    this.forgetClosedFiles();
    const { trees, paths, inodes } = this.#suspects;
    for (const path of unsent) paths.add(path);
    for (const [inode, links] of this.#linked) if (countNames(inode) < links) inodes.add(inode);
    // The main thread must not be stalled by a long list.
    if (trees.size + paths.size + inodes.size > EVENTS_AT_ONCE_MAX / 10) {
      this.#suspects = noSuspects();
      this.#suspectAll();
    }
    const [suspects, opened, obstacle] = [this.#suspects, this.#opened, this.#obstacle];
    this.#state.kept = { copyId, suspects, opened, obstacle };
  }

  [Symbol.dispose](): void {
    for (const fd of this.#roots.splice(0)) closeSync(fd);
  }

  #start(): void {
    const paths = this.#volumes.map(({ root }) => Buffer.from(root, "latin1"));
    for (const path of paths) this.#roots.push(openSync(path, constants.O_DIRECTORY));
    const devices = new Set(this.#roots.map((fd) => fstatSync(fd).dev));
    [this.#device] = devices;
    const isSupported = paths.every((path) => WATCHED_FILE_SYSTEMS.includes(statfsSync(path).type));
    if (!isSupported) this.#stop("the file system is not ext4, XFS or btrfs");
    else if (devices.size > 1) this.#stop(OTHER_FILE_SYSTEM);
    else if (!this.#roots.every(canListWritableInodes)) this.#stop("Linux is older than 5.14");
    else this.#openQueues();
  }

  #openQueues(): void {
    for (const at of MASKS.keys()) this.#queues[at] ||= openEventQueue();
    for (const [at, { name }] of this.#volumes.entries()) {
      if (!isMarked(this.#queues[0] ?? 0, this.#roots[at] ?? 0)) this.#suspects.trees.add(name);
    }
  }

  #stop(obstacle?: string): void {
    this.#obstacle = obstacle;
    for (const at of MASKS.keys()) {
      const queue = Atomics.exchange(this.#queues, at, 0);
      if (queue !== 0) systemCall("close", queue);
    }
    this.#opened.clear();
  }

  /** The kernel may be too old, or refuse for lack of rights or memory. */
  #orStop(work: () => void): void {
    try {
      work();
    } catch (error) {
      if (!isSystemError(error)) throw error;
      this.#stop(textOf(error));
    }
  }

  #suspectAll(): void {
    for (const { name } of this.#volumes) this.#suspects.trees.add(name);
  }

  /** @param folders - A cache of paths, by handle. */
  #note(event: FileEvent, folder: Buffer, folders: Map<string, string | undefined>): void {
    const { mask, pid, name, file } = event;
    const [mount = 0] = this.#roots;
    if (mask === FAN.OPEN && pid === process.pid) return;
    const inode = file && inodeOfFile(mount, file);
    if (inode !== undefined && mask & FAN.OPEN) this.#opened.add(inode);
    if (inode !== undefined && mask !== FAN.OPEN) this.#suspects.inodes.add(inode);
    if (file !== undefined && (mask & NAME_EVENTS) === 0) return;

    // A folder that was moved or deleted since has an event in its parent.
    const path = folders.getOrInsertComputed(folder.toString("latin1"), () =>
      this.#inVolume(pathOfFolder(mount, folder)),
    );
    if (path === undefined) return;
    this.#suspects.paths.add(path);
    if (name === ".") return;
    (mask & FAN.ONDIR ? this.#suspects.trees : this.#suspects.paths).add(`${path}/${name}`);
  }

  #inVolume(path = ""): string | undefined {
    const volume = this.#volumes.find(({ root }) => `${path}/`.startsWith(`${root}/`));
    return volume && volume.name + path.slice(volume.root.length);
  }
}

/** Linux creates such a folder for each writable overlay, on the mount of its upper folder. */
function isOverlayWorkFolder(fd: number, mode: number): boolean {
  return (mode & 0o777) === 0 && readlinkSync(pathOfHandle({ fd }), "latin1").endsWith("/work");
}

function noSuspects(): Suspects {
  return { trees: new Set(), paths: new Set(), inodes: new Set() };
}
