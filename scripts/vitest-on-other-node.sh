#!/bin/sh
# Runs vitest on the release of Node that the task `other-node:install` has fetched. The tests start that Node too.
modules=$(cd "$(dirname "$0")/../node_modules" && pwd)
PATH=$modules/.cache/other-node/node_modules/.bin:$PATH
# Node 20 reads these certificates at each start, which takes longer than the rest of the start. No test needs them.
unset NODE_EXTRA_CA_CERTS
# Node 20.8 uses io_uring for files, and a kernel thread then polls all the time. Later releases of Node 20 turn it off.
# Unless TEST_NODE is set, so do all packages but those that store data.
[ -n "${TEST_NODE:-}" ] || export UV_USE_IO_URING="${UV_USE_IO_URING:-0}"
exec "$modules/.cache/other-node/node_modules/.bin/node" "$modules/vitest/vitest.mjs" "$@"
