import { deviceRequests } from "./host.ts";
import { list, strings } from "./lists.ts";
import { labels, struct } from "./mappings.ts";
import { keepEmpty, nullable, type Shape } from "./shape.ts";
import { bytesInString, duration, float, integer, oneOf, string } from "./values.ts";

const amount = integer({ min: 0 });
const pause: Shape = { ...duration, isEmpty: (value) => value === "0s" };

const update = struct({
  parallelism: keepEmpty(amount),
  delay: pause,
  failure_action: string,
  monitor: pause,
  max_failure_ratio: float,
  order: oneOf("start-first", "stop-first"),
});

const genericResource = struct({
  discrete_resource_spec: struct(
    { kind: keepEmpty(string), value: keepEmpty(integer({ rounded: true })) },
    { defaults: { kind: "", value: 0 } },
  ),
});

/** The `deploy` of a service. */
export const deploy: Shape = nullable(
  struct(
    {
      mode: string,
      replicas: keepEmpty(amount),
      endpoint_mode: string,
      labels,
      update_config: update,
      rollback_config: update,
      resources: struct({
        limits: struct({ cpus: float, memory: bytesInString, pids: integer() }),
        reservations: struct({
          cpus: float,
          memory: bytesInString,
          generic_resources: list(genericResource),
          devices: deviceRequests(["capabilities"]),
        }),
      }),
      restart_policy: struct({
        condition: string,
        delay: duration,
        max_attempts: keepEmpty(amount),
        window: duration,
      }),
      placement: struct({
        constraints: strings,
        preferences: list(struct({ spread: string })),
        max_replicas_per_node: amount,
      }),
    },
    { defaults: { resources: {}, placement: {} } },
  ),
);
