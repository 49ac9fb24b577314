// vitest loads this before each test file. It gives each worker its own loopback address, in
// `TEST_HOST`. A port that a test closes there stays free, for TCP and UDP. On 127.0.0.1, another
// worker or an outgoing connection can take it. The address comes from the process id, because
// several runs of vitest share the machine.
const { pid, platform } = process;
// Other systems have only 127.0.0.1.
if (platform === "linux") {
  process.env["TEST_HOST"] = `127.${1 + (pid >> 16)}.${(pid >> 8) & 255}.${pid & 255}`;
}
