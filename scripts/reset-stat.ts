// vitest loads this before each test file of the built packages. In Node 20, `realpath` stops
// following links if the last `stat` of the process has found a socket. Then imports miss the
// dependencies of linked packages.
import { statSync } from "node:fs";

statSync(".");
