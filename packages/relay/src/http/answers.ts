/** An answer of the relay itself. */
export interface Answer {
  readonly status: number;
  readonly text: string;
  /** A further header field. */
  readonly field?: readonly [name: string, value: string];
}

/** The reasons for which a request gets no answer from a target. */
export const REFUSALS = {
  badSyntax: { status: 400, text: "The request is not valid HTTP/1.1.\n" },
  badHost: { status: 400, text: "The request needs exactly one valid host name.\n" },
  badTarget: { status: 400, text: "The method or the path of the request is invalid.\n" },
  badField: { status: 400, text: "The name of a header field is invalid.\n" },
  badLength: { status: 400, text: "The length of the request's body is unclear.\n" },
  unclearPath: {
    status: 400,
    text: "Servers can read this path in several ways. Write it in its plain form.\n",
  },
  password: {
    status: 401,
    text: "This address needs a user name and a password.\n",
    field: ["www-authenticate", 'Basic realm="Restricted", charset="UTF-8"'],
  },
  noRoute: { status: 404, text: "No route has this host name and path.\n" },
  slowBody: { status: 408, text: "The body of the request arrived too slowly.\n" },
  largeBody: { status: 413, text: "The body of the request is larger than this route allows.\n" },
  otherName: { status: 421, text: "This TLS connection was opened for another host name.\n" },
  manyPasswords: { status: 429, text: "Too many passwords wait for their check.\n" },
  largeHead: { status: 431, text: "The request has too many or too large header fields.\n" },
  unknownMethod: { status: 501, text: "This method is possible only with HTTP/2.\n" },
  unreachable: { status: 502, text: "No server of this route could be reached.\n" },
  badAnswer: { status: 502, text: "The server closed the connection, or its answer is invalid.\n" },
  noTarget: {
    status: 503,
    text: "This route has no server that is ready.\n",
    field: ["retry-after", "5"],
  },
  manyHeld: {
    status: 503,
    text: "Too many requests wait for a server of this route.\n",
    field: ["retry-after", "5"],
  },
  noCertificate: { status: 503, text: "This host name has no certificate for HTTPS yet.\n" },
  noCheck: { status: 503, text: "The password could not be checked.\n" },
  busy: { status: 503, text: "Too many requests are in progress.\n", field: ["retry-after", "5"] },
  noMemory: {
    status: 503,
    text: "Too many transfers are stalled for the memory of this machine.\n",
    field: ["retry-after", "5"],
  },
  slowTarget: { status: 504, text: "The server did not answer in time.\n" },
} as const;
