// Prints the Debian packages that tests need and this machine does not have.
import { missingPackages } from "./needs.ts";

console.log(missingPackages().join(" "));
