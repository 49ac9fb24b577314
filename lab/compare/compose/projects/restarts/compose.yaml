# Which containers return after a crash.
x-without: [change]
services:
  unset: { image: "${STAND_IN}" }
  never: { image: "${STAND_IN}", restart: "no" }
  on-failure: { image: "${STAND_IN}", restart: on-failure }
  policy:
    image: ${STAND_IN}
    deploy: { restart_policy: { condition: on-failure, delay: 1s, max_attempts: 3, window: 1m } }
