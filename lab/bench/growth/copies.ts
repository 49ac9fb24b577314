import { missingForCopies } from "../copies.ts";
import { Site } from "../volumes/site.ts";
import { Uploads } from "../volumes/uploads.ts";
import type { Subject } from "./subject.ts";

/** Standby copies between two real hosts. The figures are those of both nodes together. */
export const standbyCopies: Subject = {
  name: "standby",
  unit: "files",
  size: 5_000,
  missing: missingForCopies,
  async run(files, meter) {
    await using opened = new AsyncDisposableStack();
    const site = await Site.startPair(opened);
    const uploads = await Uploads.start(site, files);
    const cycle = async () => {
      const readMemory = await site.watchMemory(site.worker("plain"));
      const { cpuMs, bytes } = await uploads.cycle();
      const { sourceMb, standbyMb } = await readMemory();
      return { cpuMs, bytes, peakBytes: (sourceMb + standbyMb) * 1e6 };
    };
    await meter.measure("the first copy", cycle);
    await uploads.setBusy(false);
    await meter.measure("a copy without changes", cycle, { rounds: 3, isConstant: true });
    await uploads.setBusy(true);
    await meter.measure("a copy of one changed file", cycle, { rounds: 3, isConstant: true });
  },
};
