import { expect, test } from "vitest";
import { Kernel } from "../../src/driver/kernel.ts";
import { createHostSystem, type HostSystem } from "../../src/system.ts";
import { config, createCore } from "../support/core.ts";

/** Answers as `nft -i` does, and changes nothing. */
const NFT = `while read -r line; do case $line in
  quit) exit ;; describe*) echo "payload expression, " ;; "add table"*) echo "$$ $HOME" ;;
esac; done`;

test("nft has no history file, and is replaced with its table after many changes", async () => {
  const real = createHostSystem();
  let output = "";
  const system: HostSystem = {
    ...real,
    start: (_program, _args, { onOutput, onEnd }) =>
      real.start("sh", ["-c", NFT], {
        onOutput: (text) => {
          output += text;
          onOutput(text);
        },
        onEnd,
      }),
  };
  const kernel = new Kernel(system, config, "");
  await kernel.holdTranslation();
  await kernel.holdTranslation();
  const plan = { ...createCore().plan(), table: ["x".repeat(60_000)] };
  for (let change = 0; change < 5; change += 1) await kernel.execute(plan);
  await kernel.holdTranslation();
  await kernel.close();
  const owners = output.match(/^\d+ \/dev\/null$/gm) ?? [];
  expect(owners.map((owner) => owner === owners[0])).toEqual([true, true, false]);
});
