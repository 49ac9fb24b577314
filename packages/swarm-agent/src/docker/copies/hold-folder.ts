import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { pathExistsSync } from "../../system/files.ts";

const HOLDS_FOLDER = "holds";

/** The folder of a `HeldCopy`. The main thread needs no more, and loads no hash function. */
export class HoldFolder {
  readonly id: string;
  readonly storeFolder: string;
  readonly manifestPath: string;

  constructor(storeFolder: string, id: string) {
    this.id = id;
    this.storeFolder = storeFolder;
    this.manifestPath = this.path("manifest");
  }

  static idsIn(storeFolder: string): string[] {
    const folder = join(storeFolder, HOLDS_FOLDER);
    return pathExistsSync(folder) ? readdirSync(folder) : [];
  }

  /** Ends all holds of a store. Returns whether it had any. */
  static dropAll(storeFolder: string): boolean {
    const ids = HoldFolder.idsIn(storeFolder);
    for (const id of ids) new HoldFolder(storeFolder, id).drop();
    return ids.length > 0;
  }

  get folder(): string {
    return join(this.storeFolder, HOLDS_FOLDER, this.id);
  }

  get isHeld(): boolean {
    return pathExistsSync(this.manifestPath);
  }

  drop(): void {
    rmSync(this.manifestPath, { force: true });
    rmSync(this.folder, { recursive: true, force: true });
  }

  protected path(name: string): string {
    return join(this.folder, name);
  }
}
