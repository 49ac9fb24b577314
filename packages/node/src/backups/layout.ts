/*
 * A backup with volumes has the parts of a backup with layers, then an empty part and VOLUMES. For
 * each volume follow its name, the parts of its tar archive, and an empty part. Another empty part
 * ends the backup.
 */
export const EMPTY: Uint8Array = new Uint8Array();
export const VOLUMES = "volumes";

const TAR_BLOCK_BYTES = 512;
/** Each header of a tar archive has this word at this offset. */
const TAR_MAGIC = "ustar";
const TAR_MAGIC_AT = 257;
const PLAIN_PART_BLOCKS = 2_048;

/**
 * Splits unencrypted data into frames: before each file of a tar archive, and after each MiB of a
 * file. An unchanged file then has the same frames in every backup, at any offset, so tools such as
 * restic can deduplicate it.
 */
export async function* plainParts(
  chunks: AsyncIterable<Uint8Array>,
): AsyncGenerator<{ plain: Buffer }> {
  const blocks: Buffer[] = [];
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of chunks) {
    rest = Buffer.concat([rest, chunk]);
    while (rest.length >= TAR_BLOCK_BYTES) {
      const block = rest.subarray(0, TAR_BLOCK_BYTES);
      rest = rest.subarray(TAR_BLOCK_BYTES);
      const beginsNewPart = isTarHeader(block) || blocks.length >= PLAIN_PART_BLOCKS;
      if (beginsNewPart && blocks.length > 0) yield { plain: Buffer.concat(blocks.splice(0)) };
      blocks.push(block);
    }
  }
  const last = Buffer.concat([...blocks, rest]);
  if (last.length > 0) yield { plain: last };
}

function isTarHeader(block: Buffer): boolean {
  return block.toString("latin1", TAR_MAGIC_AT, TAR_MAGIC_AT + TAR_MAGIC.length) === TAR_MAGIC;
}
