// Runs one subject at one size, and sends each step to the parent process. Without a parent, as
// under a profiler, it prints them. Arguments: the name of the subject, and the size.
import { createMeter } from "./meter.ts";
import { subjects } from "./subjects.ts";

const [name, size] = process.argv.slice(2);
const subject = subjects.find((each) => each.name === name);
if (subject === undefined) throw new RangeError(`there is no subject "${name}"`);
const meter = createMeter((step) => process.send?.(step) ?? console.log(JSON.stringify(step)));
await subject.run(Number(size), meter);
