import { request, type RequestOptions } from "node:http";

export interface Answer {
  readonly status: number;
  readonly body: string;
}

/** Sends a request such as `GET /members`, and reads the whole answer. */
export function sendRequest(
  server: RequestOptions,
  line: string,
  content?: string | Uint8Array,
): Promise<Answer> {
  const [method, path] = line.split(" ");
  return new Promise((resolve, reject) => {
    const sent = request({ ...server, method, path }, (response) => {
      let body = "";
      response.setEncoding("utf8").on("data", (text: string) => (body += text));
      response
        .on("end", () => resolve({ status: response.statusCode ?? 0, body }))
        .on("error", reject);
    });
    sent.on("error", reject).end(content);
  });
}
