x-without: [crash, change]
services:
  privileged:
    image: ${STAND_IN}
    restart: always
    privileged: true
    volumes: [log:/tmp]
    pre_start:
      - {
          image: "${BUSYBOX}",
          privileged: true,
          command: [sh, -c, "grep CapEff /proc/1/status >/tmp/log"],
        }
    x-probe: cat /tmp/log
volumes:
  log:
