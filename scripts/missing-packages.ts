// Prints the packages that tests need and this machine does not have: those of Debian, or with
// --conda those of conda-forge.
import { missingPackages } from "./needs.ts";

console.log(missingPackages(process.argv.includes("--conda") ? "conda-forge" : "debian").join(" "));
