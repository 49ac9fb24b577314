// Requests a page from an application, as a browser would.
import { setTimeout as sleep } from "node:timers/promises";
import { PAGE_REDIRECTS_MAX } from "../limits.ts";
import { requestPage, type ProbeFailure, isFailure, type Page } from "./probes.ts";

/** The retry delays of `deploy` after an application returns a server error. */
const PAGE_RETRIES_MS: readonly number[] = [500, 1_500];

/**
 * Requests a page, and retries after a server error, because the application may have just started.
 */
export async function visitPage(address: string, url: URL): Promise<Page | ProbeFailure> {
  for (const waitMs of PAGE_RETRIES_MS) {
    const page = await followRedirects(address, url);
    if (isFailure(page) || page.status < 500) return page;
    await sleep(waitMs);
  }
  return followRedirects(address, url);
}

/**
 * Follows only redirects that stay below the first URL. Others lead to another service, or out of
 * the swarm.
 */
async function followRedirects(address: string, first: URL): Promise<Page | ProbeFailure> {
  for (let url = first, redirects = 0; ; redirects++) {
    const page = await requestPage(address, url);
    if (isFailure(page) || redirects === PAGE_REDIRECTS_MAX) return page;
    if (page.location === undefined || !URL.canParse(page.location, url.href)) return page;
    url = new URL(page.location, url);
    if (!url.href.startsWith(first.href.replace(/\/?$/, "/"))) return page;
  }
}
