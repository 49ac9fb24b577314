// Preloaded by the npm scripts. Old syntax on purpose: an old Node has to read this file to say
// that it is too old.
"use strict";

var version = process.versions.node.split(".").map(Number);
if (version[0] < 20 || (version[0] === 20 && version[1] < 8)) {
  console.error("Waggle needs Node 20.8 or newer; this is " + process.version + ".");
  process.exit(1);
}
