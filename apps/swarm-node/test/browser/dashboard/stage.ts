import type { ServiceSpecJson } from "@waggle/client";
import { type LocalNode, startSwarm, type TestSwarm, waitUntil } from "@waggle/local-swarm/testing";
import { type Browser, type Page, startBrowser } from "@waggle/local-swarm/testing/browser";

export const MARKUP = "<img src=x onerror=alert(1)>";

/** The system chooses all ports. The browser reaches only 127.0.0.1. */
const FLAGS = [
  "--engine=none",
  "--dashboard-addr=0",
  "--dashboard-https-addr=127.0.0.1:0",
  "--user-addr=0",
  "--http-port=0",
  "--https-port=0",
];

type Locator = ReturnType<Page["locator"]>;

/** Three managers, a worker, and a page that is open at the first manager. */
export interface Stage extends Tools {
  readonly swarm: TestSwarm;
  readonly managers: readonly LocalNode[];
  readonly worker: LocalNode;
  readonly browser: Browser;
  readonly page: Page;
  /** The id of a service with four replicas that write lines. */
  readonly web: string;
  /** Exceptions, violations of the policy, and requests to other machines. */
  readonly faults: string[];
  readonly createService: (...args: Parameters<typeof shellSpec>) => Promise<string>;
}

interface Tools {
  readonly open: (path: string, heading: string) => Promise<void>;
  readonly see: (text: string | RegExp) => Promise<void>;
  readonly button: (name: string) => Locator;
  readonly dialog: () => Locator;
  /** A node on the page of the tasks, or a stack on the start page. */
  readonly column: (name: string) => Locator;
  /** Waits for the preview, and applies the action. */
  readonly confirm: (verb: string, preview: string | RegExp) => Promise<void>;
}

/** Declares tests. The stage exists only while they run. */
export type Cases = (stage: () => Stage) => void;

export function shellSpec(
  name: string,
  replicas: number,
  script: string,
  template: object = {},
): ServiceSpecJson {
  return {
    Name: name,
    Mode: { Replicated: { Replicas: replicas } },
    UpdateConfig: { Parallelism: 0, Monitor: 1e8 },
    RollbackConfig: { Parallelism: 0, Monitor: 1e8 },
    TaskTemplate: {
      ContainerSpec: { Image: "process", Command: ["sh", "-c", script], Env: [`WORD=${MARKUP}`] },
      ...template,
    },
  };
}

export async function startStage(): Promise<Stage> {
  const browser = await startBrowser();
  const swarm = await startSwarm({ managers: 3, workers: 1, logLevel: "info", flags: FLAGS });
  const createService: Stage["createService"] = async (...args) =>
    (await (await swarm.api()).services.create(shellSpec(...args))).ID;
  const web = await createService(
    "web",
    4,
    'while :; do echo "$WORD $((n += 1))"; sleep 0.2; done',
  );
  await swarm.running(web, 4);
  const context = await browser.newContext({
    permissions: ["clipboard-read", "clipboard-write"],
    // Animations cost much time without a graphics card, and their half transparent texts fail the
    // check of contrasts.
    reducedMotion: "reduce",
  });
  context.setDefaultTimeout(40_000);
  const page = await context.newPage();
  const faults: string[] = [];
  collectFaults(page, faults);
  const { managers, workers } = swarm;
  await page.goto(await managers[0]!.client.swarm.dashboardLink());
  const worker = workers[0]!;
  return { swarm, managers, worker, browser, page, web, faults, createService, ...toolsOf(page) };
}

export function toolsOf(page: Page): Tools {
  const dialog = (): Locator => page.getByRole("dialog");
  return {
    dialog,
    open: async (path, heading) => {
      await page.evaluate(`location.hash = "#/${path}"`);
      await page.getByRole("heading", { level: 1, name: heading }).waitFor();
    },
    see: (text) => page.getByText(text).first().waitFor(),
    button: (name) => page.getByRole("button", { name, exact: true }),
    column: (name) => page.getByRole("article", { name }),
    confirm: async (verb, preview) => {
      await dialog().getByText(preview).first().waitFor();
      await dialog().getByRole("button", { name: verb, exact: true }).click();
      await waitUntil(
        "the dialog to close",
        async () => (await dialog().count()) === 0 || undefined,
        {
          describe: async () => JSON.stringify(await dialog().allInnerTexts()),
        },
      );
    },
  };
}

export function collectFaults(page: Page, faults: string[]): void {
  page.on("pageerror", ({ message }) => faults.push(message));
  page.on("console", (message) => {
    if (/Content Security Policy|Trusted/.test(message.text())) faults.push(message.text());
  });
  page.on("request", (request) => {
    if (new URL(request.url()).hostname !== "127.0.0.1") faults.push(request.url());
  });
}
