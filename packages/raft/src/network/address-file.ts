import { mkdir, open, readFile, rename } from "node:fs/promises";
import { dirname } from "node:path";
import type { Address } from "@waggle/transport";
import { RaftNodeError } from "../errors.ts";
import { isCode } from "../internal/is-code.ts";
import { type AddressBook, createAddressBook } from "./address-book.ts";

/**
 * Keeps the addresses of the other members in a file, as JSON:
 * `{ "2": { "host": "10.0.0.2", "port": 7000 } }`.
 */
export class AddressFile {
  readonly #path: string;
  readonly #book: AddressBook;
  /** The content of the file. Nothing is written before it was read. */
  #saved: string | undefined;
  #saving: Promise<unknown> = Promise.resolve();

  constructor(path: string, book: AddressBook) {
    this.#path = path;
    this.#book = book;
  }

  /** Passes on each stored address. @throws RaftNodeError `invalid-argument`. */
  async load(onAddress: (id: number, address: Address) => void): Promise<void> {
    try {
      const text = await readFile(this.#path, "utf8");
      const stored = createAddressBook(this.#book.id, JSON.parse(text) as Record<number, Address>);
      for (const [id, address] of stored.entries()) onAddress(id, address);
    } catch (cause) {
      const message = `cannot read the addresses in ${this.#path}: ${String(cause)}. Correct the file, or delete it and pass the address of a running member`;
      if (!isCode(cause, "ENOENT")) throw new RaftNodeError("invalid-argument", message, { cause });
    }
    this.#saved = "";
  }

  /** Replaces the file if the book has changed. @throws file system errors. */
  save(): Promise<void> {
    const saved = this.#saving.then(() => this.#write());
    this.#saving = saved.catch(() => undefined);
    return saved;
  }

  async #write(): Promise<void> {
    const others = this.#book.entries().filter(([id]) => id !== this.#book.id);
    const text = JSON.stringify(Object.fromEntries(others.sort(([left], [right]) => left - right)));
    if (this.#saved === undefined || text === this.#saved) return;
    const directory = dirname(this.#path);
    await mkdir(directory, { recursive: true });
    {
      await using file = await open(`${this.#path}.new`, "w");
      await file.writeFile(text);
      await file.sync();
    }
    await rename(`${this.#path}.new`, this.#path);
    // Windows cannot sync a directory.
    if (process.platform !== "win32") {
      await using parent = await open(directory);
      await parent.sync();
    }
    this.#saved = text;
  }
}
