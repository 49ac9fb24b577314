# The options of a build.
x-without: [crash, change]
services:
  built:
    restart: always
    image: built:1
    build:
      context: context
      dockerfile: Otherfile
      target: chosen
      args: { BASE: "${STAND_IN}", WORD: given }
      labels: { built: "yes" }
      extra_hosts: ["fixed=192.0.2.7"]
      network: none
      no_cache: true
      pull: true
      cache_from: ["${STAND_IN}"]
      shm_size: 8m
      tags: ["built:other"]
      ulimits: { nofile: 1234 }
    x-probe: cat /seen; ls /context
  same-image: { restart: always, image: "built:1", pull_policy: never, depends_on: [built] }
