# Services that end by themselves. No other service waits for them.
x-without: [crash]
services:
  server: { image: "${STAND_IN}", restart: always }
  unset: { image: "${STAND_IN}", environment: [PROBE_EXIT=0] }
  never: { image: "${STAND_IN}", environment: [PROBE_EXIT=0], restart: "no" }
  on-failure: { image: "${STAND_IN}", environment: [PROBE_EXIT=0], restart: on-failure }
