import { list, record } from "../../helpers/schema/composites.ts";
import { oneOf } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { LIST_ITEMS_MAX } from "../limits.ts";
import { portNumber } from "./fields.ts";
import { type Route, routedPortsOf } from "./route.ts";
import type { EndpointSpec } from "./service.ts";
import type { TaskSpec } from "./task-spec.ts";

/**
 * A port on which the tasks of a service listen. Without overlay networks, a task uses another
 * number in its place.
 */
export interface TargetPort {
  readonly protocol: "tcp" | "udp";
  readonly port: number;
}

export const targetPortsSchema: Schema<readonly TargetPort[]> = list(
  record<TargetPort>({ protocol: oneOf(["tcp", "udp"]), port: portNumber }),
  LIST_ITEMS_MAX,
);

/** `PORT=3000`, or `PORT_9000=9000`. */
const PORT_VARIABLE = /^PORT(?:=([1-9]\d{0,4})|_([1-9]\d{0,4})=\2)$/;

/**
 * The ports of a service: the targets of its ports in mode `ingress`, and the numbers in its
 * variables `PORT` and `PORT_<number>`, which count for both protocols. The main port is first:
 * that of `PORT`, or else the lowest. Ports that only routes name come last, so that a new route
 * does not change the main port.
 */
export function targetPortsOf(
  { container }: TaskSpec,
  endpoint: EndpointSpec | undefined,
  routes: readonly Pick<Route, "port">[] = [],
): readonly TargetPort[] {
  const ports = new Map<string, TargetPort>();
  const add = (protocol: TargetPort["protocol"], port: number): void => {
    ports.set(`${protocol}/${port}`, { protocol, port });
  };
  for (const { protocol, targetPort, publishMode } of endpoint?.ports ?? []) {
    if (publishMode === "ingress" && protocol !== "sctp") add(protocol, targetPort);
  }
  let main = 0;
  for (const entry of container.env) {
    const [, ofMain, ofOther] = PORT_VARIABLE.exec(entry) ?? [];
    const port = Number(ofMain ?? ofOther ?? 0);
    if (port === 0 || port > 65_535) continue;
    if (ofMain !== undefined) main = port;
    add("tcp", port);
    add("udp", port);
  }
  const rank = ({ protocol, port }: TargetPort): number =>
    (port === main ? 0 : port) * 2 + Number(protocol === "udp");
  const routed = routedPortsOf(routes)
    .filter((port) => !ports.has(`tcp/${port}`))
    .map((port): TargetPort => ({ protocol: "tcp", port }));
  const sorted = [...ports.values()].sort((a, b) => rank(a) - rank(b));
  return [...sorted, ...routed].slice(0, LIST_ITEMS_MAX);
}
