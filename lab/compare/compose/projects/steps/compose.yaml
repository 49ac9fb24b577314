# The steps of `pre_start`.
x-without: [crash]
x-log:
  &log [sh, -c, "echo $$(id -u) $$(pwd) $$KEPT $$REPLACED $$FROM_IMAGE >/tmp/$$(ls /tmp | wc -l)"]
services:
  web:
    image: ${BUSYBOX}
    restart: always
    init: true
    command: sleep 9999
    environment: [KEPT=service, REPLACED=service]
    user: app
    working_dir: /etc
    volumes: [log:/tmp]
    pre_start:
      - { command: *log }
      - { command: *log, user: nobody, working_dir: /www, environment: [REPLACED=step] }
    x-probe: cat /tmp/*
  entrypoint:
    image: ${BUSYBOX}
    restart: always
    init: true
    entrypoint: [env, FROM_IMAGE=entrypoint]
    command: sleep 9999
    volumes: [other:/tmp]
    pre_start: [{ command: *log }]
    x-probe: cat /tmp/*
  other-image:
    image: ${STAND_IN}
    restart: always
    user: app
    volumes: [third:/tmp]
    pre_start: [{ command: *log, image: "${BUSYBOX}" }]
    x-probe: cat /tmp/*
volumes:
  third:
  log:
  other:
