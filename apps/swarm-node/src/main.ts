// Each connection through a context starts `dial-stdio`, so it must not wait for the whole command
// line to load.
if (process.argv.length === 3 && process.argv[2] === "dial-stdio") {
  const { dialStdio, usualSockets } = await import("./remote/dial-stdio.ts");
  await dialStdio(usualSockets(process.env));
} else await import("./cli/run-program.ts");
