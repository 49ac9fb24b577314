# What the first process of a container is, and what it gets.
name: replaced-by-the-variable
x-server: &server { image: "${STAND_IN}", restart: always }
x-without: [crash, change]
services:
  full:
    <<: *server
    entrypoint: [stand-in, from, entrypoint]
    command: 'one "two words" $$HOME {{.Braces}}'
    environment:
      TEXT: 'a ''b'' "c" {{d}} $$e'
      LINES: "first\nsecond"
      EMPTY: ""
      FROM_IMAGE:
      NUMBER: 010
    env_file: [values]
    user: app:nogroup
    group_add: [app, "77"]
    working_dir: /not/in/image
    hostname: box.example.org
    init: true
    tty: true
    stdin_open: true
    labels: { tier: "front {{x}}" }
    label_file: [values]
    logging: { driver: json-file, options: { max-size: 1m } }
    platform: linux
    pull_policy: missing
    expose: ["90"]
    attach: false
    develop: { watch: [{ path: values, action: rebuild }] }
    x-probe: cat /etc/hostname; hostname -f
  no-entrypoint: { <<: *server, entrypoint: [], command: [stand-in, alone], user: "4321" }
  no-command: { <<: *server, command: [], logging: { driver: none }, init: false }
  only-entrypoint: { <<: *server, entrypoint: stand-in, logging: { driver: local } }
  inactive: { <<: *server, profiles: [other] }
