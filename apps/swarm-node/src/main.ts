// A node, and the `dial-stdio` that each connection through a context starts, must not wait for the
// whole command line to load.
if (process.argv.length === 3 && process.argv[2] === "dial-stdio") {
  const { dialStdio, usualSockets } = await import("./remote/dial-stdio.ts");
  await dialStdio(usualSockets(process.env));
} else if (process.argv[2] === "run") {
  // First, so that the node's code is compiled and cached for the flags of V8 that it runs with.
  await import("./prepare-node.ts");
  const { createNodeProgram } = await import("./cli/node-program.ts");
  await (await import("./cli/run-program.ts")).runProgram(createNodeProgram);
} else {
  const { createProgram } = await import("./cli/program.ts");
  await (await import("./cli/run-program.ts")).runProgram(createProgram);
}
