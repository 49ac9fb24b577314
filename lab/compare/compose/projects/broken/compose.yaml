# A change that cannot start.
x-without: [crash]
services:
  web: { image: "${STAND_IN}", restart: "on-failure:1" }
