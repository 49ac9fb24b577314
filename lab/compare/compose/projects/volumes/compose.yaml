# Where data stays.
x-server: &server { image: "${STAND_IN}", restart: always }
services:
  writer:
    <<: *server
    volumes:
      - shared:/m/shared
      - /m/anonymous
      - named:/etc/named
      - outer:/m/outer
      - memory:/m/memory
      - bound:/m/bound
      - { type: volume, source: empty, target: /tmp, volume: { nocopy: true } }
      - ${HOST_FOLDER}/kept:/m/host
      - ${HOST_FOLDER}/missing:/m/created
      - type: bind
        source: ${HOST_FOLDER}/shown
        target: /m/shown
        read_only: true
        bind: { propagation: rprivate, recursive: disabled, create_host_path: false }
  reader:
    <<: *server
    user: app
    volumes:
      - shared:/m/shared:ro
  heir: { <<: *server, volumes_from: [reader] }
  image:
    restart: always
    build: { args: [STAND_IN] }
    volumes: [filled:/copied]
volumes:
  shared:
  empty:
  filled:
  named: { name: volumes-own-name, labels: { a: b } }
  outer: { external: true, name: volumes-outer }
  memory: { driver: local, driver_opts: { type: tmpfs, device: tmpfs, o: size=1m } }
  bound: { driver_opts: { type: none, o: bind, device: "${HOST_FOLDER}/bound" } }
