// The dashboard and the metrics of a simulated manager, each on a real loopback port.
import { openDashboard } from "../../../packages/node/src/manager/dashboard/dashboard.ts";
import { serveMetrics } from "../../../packages/node/src/metrics/server.ts";
import type { Site } from "./site.ts";
import type { Meter } from "./subject.ts";

const ignore = (): undefined => undefined;
const logger = { debug: ignore, info: ignore, warn: console.error, error: console.error };

export async function measureMetrics(site: Site, meter: Meter): Promise<void> {
  const families = () => site.swarm.leader!.member!.metrics();
  const server = await serveMetrics({ address: "127.0.0.1:0", families, logger });
  const read = async () => ({ bytes: (await (await fetch(server.url)).bytes()).length });
  await meter.measure("metrics", () => site.serveDuring(read()), { rounds: 3 });
  server.close();
}

/** @param service - A service of the stack whose page is read. One change adds a label to it. */
export async function measureDashboard(site: Site, meter: Meter, service: string): Promise<void> {
  const dashboard = await openDashboard({
    ...{ port: 0, nodeId: site.swarm.leader!.nodeId!, manager: site.manager, logger },
    ...{ socketPath: "", onLink: ignore, loadPage: () => Promise.resolve(new Map()) },
  });
  const [origin, token] = dashboard.link().split("/#token=");
  const get = async (path: string): Promise<Response> => {
    const response = await fetch(`${origin}${path}`, {
      headers: { Authorization: `Bearer ${token}` },
    });
    if (!response.ok) throw new Error(`${path}: ${await response.text()}`);
    return response;
  };
  const openStream = async () =>
    (await get("/live")).body!.pipeThrough(new TextDecoderStream()).getReader();
  await meter.measure(
    "dashboard, first picture",
    async () => {
      const stream = await openStream();
      const cost = await readUntil(stream, '"type":"complete"');
      await stream.cancel();
      return cost;
    },
    { rounds: 3 },
  );
  const stream = await openStream();
  await readUntil(stream, '"type":"complete"');
  await meter.measure(
    "dashboard, one change",
    async (round) => {
      const { id, version, spec } = site.view.byName("service", service)!;
      const labelled = { ...spec, labels: { ...spec.labels, round: String(round) } };
      await site.swarm.settle(site.manager.control.updateService({ id, version, spec: labelled }));
      return readUntil(stream, `"name":"${service}"`);
    },
    { rounds: 5, isConstant: true },
  );
  await stream.cancel();
  const { id } = site.view.byName("service", service)!;
  const stackId = site.view.byName("stack", service.split("_")[0]!)!.id;
  const pages = { storage: `/storage/${id}`, revisions: `/revisions/${stackId}`, risks: "/risks" };
  for (const [name, path] of Object.entries(pages)) {
    const read = async () => ({ bytes: (await (await get(path)).bytes()).length });
    await meter.measure(`dashboard, ${name}`, read, { rounds: 3 });
  }
  await dashboard.close();
}

async function readUntil(
  stream: ReadableStreamDefaultReader<string>,
  mark: string,
): Promise<{ bytes: number }> {
  let [bytes, tail] = [0, ""];
  while (!tail.includes(mark)) {
    const { value } = await stream.read();
    if (value === undefined) throw new Error(`the stream has ended before ${mark}`);
    bytes += value.length;
    tail = tail.slice(-mark.length) + value;
  }
  return { bytes };
}
