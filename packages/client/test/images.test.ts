import { expect, it } from "vitest";
import { shortenImages } from "../src/internal-images.ts";

const DIGEST = `sha256:${"0123456789abcdef".repeat(4)}`;

it.each([
  [`waggle.invalid/shop_api@${DIGEST}`, "shop_api@0123456789ab"],
  [`postgres:16@${DIGEST}`, "postgres:16@0123456789ab"],
  [`cannot pull waggle.invalid/a@${DIGEST}: no space`, "cannot pull a@0123456789ab: no space"],
  [`blob ${DIGEST} is damaged`, `blob ${DIGEST} is damaged`],
  [`No such image: waggle.invalid/a:${DIGEST.slice(7)}`, "No such image: a@0123456789ab"],
  ["nginx:1.27", "nginx:1.27"],
])("shows %s as %s", (text, shown) => {
  expect(shortenImages(text)).toBe(shown);
});
