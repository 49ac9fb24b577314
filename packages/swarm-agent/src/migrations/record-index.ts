// Up to 0.33.0, the sender's index of a copy was a file of records, named after that copy. The
// fixture `volumes-c6aa28f.tgz` has such files.

/** The position of the inode among the fields of a stamp. */
const INODE_FIELD = 6;

/** The last record has an empty path. `data` has the hashes of a file's blocks. */
interface IndexRecord {
  readonly path: string;
  readonly stamp: string;
  readonly isSure: boolean;
  readonly file?: number;
  readonly data?: Buffer;
}

interface Index {
  set(path: string, entry: { stamp: string; isSure: boolean }): void;
  setContent(content: { inode: string; path: string; file: number; hashes: string }): void;
  commit(copyId: string, volumes: readonly string[]): void;
}

/** Fills an empty index. It commits nothing if the last record is missing. */
export async function importRecordIndex(
  records: AsyncIterable<IndexRecord>,
  copyId: string,
  index: Index,
): Promise<void> {
  const volumes: string[] = [];
  for await (const { path, stamp, isSure, file, data } of records) {
    if (path === "") {
      index.commit(copyId, volumes);
      return;
    }
    if (!path.includes("/")) volumes.push(path);
    index.set(path, { stamp, isSure });
    if (file === undefined) continue;
    const inode = stamp.split(" ")[INODE_FIELD] ?? "";
    index.setContent({ inode, path, file, hashes: data?.toString("latin1") ?? "" });
  }
}
