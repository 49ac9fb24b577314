// Applies the changes that the database does not have yet. Add new ones at the end.
import { openDatabase } from "./database-client.ts";

const MIGRATIONS: readonly (readonly string[])[] = [["RPUSH", "catalogue", "honey", "candles"]];

const database = openDatabase();
const applied = Number(await database("GET", "migrations"));
await database("MULTI");
for (const command of MIGRATIONS.slice(applied)) await database(...command);
await database("SET", "migrations", Math.max(applied, MIGRATIONS.length));
await database("EXEC");
console.log(`the database had ${applied} of ${MIGRATIONS.length} migrations`);
process.exit();
