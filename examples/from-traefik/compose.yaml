# docs/recipes/TRAEFIK.md replaces this proxy by routes.
name: store

services:
  traefik:
    image: traefik:v3
    command:
      - --providers.docker.exposedbydefault=false
      - --entrypoints.web.address=:80
    ports: ["80:80"]
    volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro"]

  web:
    image: busybox
    init: true
    command: sh -c 'echo front end >/tmp/index.html; exec httpd -f -p 3000 -h /tmp'
    depends_on: [traefik]
    labels:
      - traefik.enable=true
      - traefik.http.routers.web.rule=Host(`${DOMAIN:-store.test}`)
      - traefik.http.services.web.loadbalancer.server.port=3000

  api:
    image: busybox
    init: true
    command: sh -c 'echo orders >/tmp/orders; exec httpd -f -p 4000 -h /tmp'
    labels:
      - traefik.enable=true
      - traefik.http.routers.api.rule=Host(`${DOMAIN:-store.test}`) && PathPrefix(`/api`)
      - traefik.http.routers.api.middlewares=strip
      - traefik.http.middlewares.strip.stripprefix.prefixes=/api
      - traefik.http.services.api.loadbalancer.server.port=4000
