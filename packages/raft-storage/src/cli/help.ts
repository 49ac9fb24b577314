export const HELP = `raft-log: inspects and repairs the directory of a raft-storage file store

  raft-log dump DIR [--from INDEX] [--to INDEX] [--json]
      Prints all records in the order in which they were written. An entry replaces an earlier entry with the same index,
      and all entries after that one. --from and --to select entries. --json prints one object per line, with data in
      base64. If the log is damaged, the intact part is printed first, then the error.

  raft-log verify DIR [--json]
      Reads the log and the snapshots, verifies all checksums, and prints a summary.

  raft-log truncate DIR --after INDEX [--yes]
      Deletes the entries above INDEX of an intact log. Lowers the commit index to INDEX if necessary.

  raft-log truncate DIR --after FILE@OFFSET [--yes]
      Deletes everything from OFFSET of that segment, so that a damaged log can be opened again. The error about the
      damage names file and offset.

  For an encrypted store:  --key-file FILE
      A file with one line "ID BASE64" per key of 32 bytes. It does not work for stores that use a key service.

dump and verify change nothing. You can run them while the store is open; an incomplete write at the end is then normal.

truncate fails while a process has the store open. Without --yes, it only prints what it would do. A member that forgets
acknowledged entries or votes can violate the guarantees of Raft. If possible, remove the member from the group, delete its
directory, and add it with a new id. Copy the directory before you change it.

Exit status
  0  the log is valid (an incomplete write at the end is normal after a crash), or the command succeeded
  1  the log is damaged
  2  wrong arguments, or --yes is missing
  3  a process has the store open
  4  a file could not be read or written`;
