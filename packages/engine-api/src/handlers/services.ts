import { isDeepStrictEqual } from "node:util";
import type { ControlApi, ServiceView } from "@waggle/swarm-manager";
import type { NetworkAddress, Service, ServiceSpec } from "@waggle/swarm-state";
import { imageRepository, localSourcesOf } from "@waggle/swarm-state/internal";
import { isRestricted } from "../access/access.ts";
import { requireControl } from "../control/control.ts";
import { EngineApiError } from "../errors.ts";
import { filterWords, objectSelection, parseFilters } from "../filters.ts";
import { speaksAtLeast } from "../http/api-version.ts";
import { readJson } from "../http/body.ts";
import { empty, type Exchange, json, listOf, type Reply } from "../http/exchange.ts";
import { pageParameters, strictBooleanParameter, versionParameter } from "../http/query.ts";
import { readWithWarnings } from "../json/ignored-fields.ts";
import { resolveNetworks } from "../lookups/networks.ts";
import { findAttachedNetworks, findService } from "../lookups/objects.ts";
import { restoreWaggleFields } from "../objects/own-fields.ts";
import { refuseForProcess } from "../objects/process-image.ts";
import { randomServiceName } from "../objects/service-names.ts";
import { serviceSpec } from "../objects/service-spec.ts";
import { serviceWarnings } from "../objects/service-warnings.ts";
import { writeService } from "../objects/service.ts";
import { withChosenSignal } from "../objects/stop-signal.ts";
import type { Router } from "../server/router.ts";

const filterKeys = ["id", "name", "label", "mode", "runtime"] as const;
const modes = ["replicated", "global", "replicated-job", "global-job"] as const;

/** Services of the swarm. */
export function addServiceHandlers(router: Router): void {
  router.on("GET", "/services", "read", list);
  router.on("POST", "/services/create", "deploy", create);
  router.on("GET", "/services/:id", "read", inspect);
  router.on("POST", "/services/:id/update", "deploy", update);
  router.on("DELETE", "/services/:id", "deploy", async (exchange) => {
    const { service } = await findService(exchange);
    await requireControl(exchange.ports).removeService({ id: service.id });
    return empty();
  });
}

async function list({ ports, query, version }: Exchange): Promise<Reply> {
  const control = requireControl(ports);
  const filters = parseFilters(query, filterKeys);
  const selection = {
    ...pageParameters(query),
    ...objectSelection(filters),
    modes: filterWords(filters, "mode", modes),
  };
  const runtimes = filterWords(filters, "runtime", ["container", "plugin"]);
  const found =
    runtimes?.includes("container") === false ? [] : await control.listServices(selection);
  const status = strictBooleanParameter(query, "status") && speaksAtLeast(version, 41);
  const byId = await findAttachedNetworks(control, found, addressesOf);
  return listOf(found, (view) => writeService(view, byId, { status, insertDefaults: false }));
}

async function inspect(exchange: Exchange): Promise<Reply> {
  const insertDefaults = strictBooleanParameter(exchange.query, "insertDefaults");
  const view = await findService(exchange);
  const networks = await findAttachedNetworks(requireControl(exchange.ports), [view], addressesOf);
  return json(writeService(view, networks, { status: false, insertDefaults }));
}

function addressesOf({ service }: ServiceView): readonly NetworkAddress[] | undefined {
  return service.endpoint?.virtualAddresses;
}

async function readSpec({ ports, request }: Exchange) {
  const { value, warnings } = readWithWarnings(serviceSpec, await readJson(request));
  return { spec: await resolveSpec(ports, value), warnings };
}

/** Refuses what the spec's executor does not support, and replaces network names by ids. */
export function resolveSpec(ports: Exchange["ports"], spec: ServiceSpec): Promise<ServiceSpec> {
  refuseForProcess(spec);
  return resolveNetworks(ports, spec);
}

async function create(exchange: Exchange): Promise<Reply> {
  const control = requireControl(exchange.ports);
  const posted = await readSpec(exchange);
  const spec = withRegistryAuth(exchange, withChosenSignal(posted.spec));
  const named = spec.name === "" ? { ...spec, name: randomServiceName() } : spec;
  const service = await control.createService({ spec: named });
  const warnings = [
    ...posted.warnings,
    ...(await fetchVolumeWarnings(control, service)),
    ...(await fetchNodeWarnings(control, service)),
  ];
  return json({ ID: service.id, Warnings: warnings.length > 0 ? warnings : null }, 201);
}

/**
 * Returns the warnings about a service's volumes. Reads the swarm's pinning default and the pins
 * only if they could remove a warning. If a read fails, the warnings are kept.
 */
async function fetchVolumeWarnings(
  control: ControlApi,
  { spec }: Service,
): Promise<readonly string[]> {
  if (serviceWarnings(spec) === null) return [];
  const cluster = await control.getCluster().catch(() => undefined);
  const pins = await Promise.all(
    localSourcesOf(spec.task).map((name) => control.getVolume(name).catch(() => undefined)),
  );
  const names = pins.flatMap((pin) => (pin?.volume.nodeId ? pin.volume.name : []));
  return serviceWarnings(spec, { byDefault: cluster?.spec.pinVolumes, names }) ?? [];
}

/**
 * Fetches the warnings about a service's ports and hostname. Never rejects, because the service is
 * already stored.
 */
async function fetchNodeWarnings(
  control: ControlApi,
  { id, endpoint, spec }: Service,
): Promise<readonly string[]> {
  if (endpoint === undefined && spec.task.container.hostname === "") return [];
  return control.getServiceWarnings(id).catch(() => []);
}

async function update(exchange: Exchange): Promise<Reply> {
  const control = requireControl(exchange.ports);
  const version = versionParameter(exchange.query, "service");
  const posted = await readSpec(exchange);
  const isRollback = rollbackParameter(exchange.query);
  const { service } = await findService(exchange, { seenVersion: version });
  const whole = restoreWaggleFields(
    posted.spec,
    service.spec,
    exchange.request.headers["user-agent"],
  );
  const spec = withRegistryAuth(exchange, withChosenSignal(whole, service.spec), service);
  const updated = await control.updateService({
    id: service.id,
    version,
    spec: isRollback ? previousSpecOf(service) : spec,
    rollback: isRollback,
  });
  const isConcerned = !isDeepStrictEqual(
    [updated.endpoint, updated.spec.task.placement, updated.spec.task.container.hostname],
    [service.endpoint, service.spec.task.placement, service.spec.task.container.hostname],
  );
  const warnings = [
    ...posted.warnings,
    ...(isConcerned ? await fetchNodeWarnings(control, updated) : []),
  ];
  return json({ Warnings: warnings.length > 0 ? warnings : null });
}

/** Whether the client asks for a rollback. The spec in its request is then ignored. */
function rollbackParameter(query: URLSearchParams): boolean {
  const rollback = query.get("rollback") ?? "";
  if (rollback === "" || rollback === "none") return false;
  if (rollback === "previous") return true;
  throw new EngineApiError(500, `unrecognized rollback option ${rollback}`);
}

/** The spec for a rollback. */
function previousSpecOf(service: Service): ServiceSpec {
  if (service.previousSpec !== undefined) return service.previousSpec;
  throw new EngineApiError(
    400,
    `rpc error: code = FailedPrecondition desc = service ${service.id} does not have a previous spec`,
  );
}

/**
 * Adds the credentials for the image's registry, which come in a header, to the spec. They are
 * never returned to clients. An update without credentials keeps those of the current or of the
 * previous spec.
 * @throws EngineApiError 500 with Docker's text.
 */
function withRegistryAuth(
  exchange: Pick<Exchange, "request" | "query" | "caller">,
  spec: ServiceSpec,
  before?: Service,
): ServiceSpec {
  const given = exchange.request.headers["x-registry-auth"];
  const registryAuth =
    typeof given === "string" && given !== "" ? given : keptAuth(exchange, spec, before);
  if (registryAuth === undefined) return spec;
  return {
    ...spec,
    task: { ...spec.task, container: { ...spec.task.container, registryAuth } },
  };
}

/**
 * Returns the registry credentials that an update keeps. If they survived an image change, the role
 * `deploy` could send them to its own registry, or pull another stack's images.
 */
function keptAuth(
  { query, caller }: Pick<Exchange, "query" | "caller">,
  { task }: ServiceSpec,
  before: Service | undefined,
): string | undefined {
  const { image = "", registryAuth } = keptSpec(query, before)?.task.container ?? {};
  const isSame = imageRepository(image) === imageRepository(task.container.image);
  return isSame || !isRestricted(caller) ? registryAuth : undefined;
}

function keptSpec(query: URLSearchParams, before: Service | undefined): ServiceSpec | undefined {
  const source = query.get("registryAuthFrom") ?? "";
  if (source === "" || source === "spec") return before?.spec;
  if (source !== "previous-spec") {
    throw new EngineApiError(500, "unsupported registryAuthFrom value");
  }
  if (before?.previousSpec !== undefined) return before.previousSpec;
  throw new EngineApiError(500, "service does not have a previous spec");
}
