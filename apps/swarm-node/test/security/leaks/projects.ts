import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";

export async function writeFiles(folder: string, files: Record<string, string>): Promise<string> {
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    await writeFile(join(folder, name), text);
  }
  return folder;
}

const ON_WORKER =
  "init: true, restart: always, deploy: { placement: { constraints: [node.role==worker] } }";

/** A site that serves its whole folder. Only its first build stage gets the token. */
export const shop = (images: { public: string; private: string }) => ({
  Dockerfile: [
    "FROM waggle-test:1 AS build",
    "ARG NPM_TOKEN",
    'RUN test -n "$NPM_TOKEN" && sleep 2 && echo page >/index.html',
    "FROM waggle-test:1",
    "COPY --from=build /index.html /www/",
    "COPY . /www",
  ].join("\n"),
  "compose.yaml": `
    name: shop
    services:
      web: {
        build: { context: ., network: none, args: { NPM_TOKEN: "\${NPM_TOKEN:?}" } },
        command: httpd -f -p 80 -h /www,
        environment: { DB_PASSWORD: "\${DB_PASSWORD:?}" },
        secrets: [api-key],
        volumes: [uploads:/uploads],
        x-routes: { host: shop.test, port: 80, password: staff },
        ${ON_WORKER} }
      cache: { image: "${images.public}", command: sleep 9999, volumes: ["./conf:/conf:ro"], ${ON_WORKER} }
      payments: { image: "${images.private}", command: sleep 9999, ${ON_WORKER} }
    volumes: { uploads: }
    secrets: { api-key: { file: api.key }, staff: { file: staff.htpasswd } }`,
  "conf/cache.conf": "size 1\n",
});

/** Tasks that print their secrets and fail, one in its output and one in its health check. */
export const broken = {
  "compose.yaml": `
    name: broken
    x-task: &task { image: "waggle-test:1", environment: { URL: "postgres://app:\${PASSWORD:?}@db" }, secrets: [key], ${ON_WORKER} }
    x-print: &print 'echo cannot connect to $$URL with $$(cat /run/secrets/key); exit 1'
    services:
      crashes: { <<: *task, command: [sh, -c, *print] }
      unhealthy: { <<: *task, command: sleep 9999, healthcheck: { test: *print, interval: 1s, retries: 1 } }
    secrets: { key: { environment: KEY } }`,
};

/** Another team's stack, which names a private image without having its login. */
export const blog = (image: string) => ({
  "compose.yaml": `
    name: blog
    services:
      web: { image: "${image}", command: [sh, -c, "cat /source; echo; exec sleep 9999"], ${ON_WORKER} }`,
});
