import { expect, test } from "vitest";
import { ACCEPTED, readAnswers, REFUSED } from "./cases.ts";
import { inMemory, refusalOf } from "./memory.ts";
import { askLoader } from "./oracle.ts";

const answers = readAnswers();

for (const [title, files, options] of ACCEPTED) {
  test(`gives the model of docker-compose: ${title}`, async () => {
    expect(answers.get(title)).toBeTypeOf("object");
    expect(await askLoader(inMemory(files, options))).toEqual(answers.get(title));
  });
}

for (const [message, files, options] of REFUSED) {
  test(`refuses what docker-compose refuses: ${message}`, async () => {
    expect(answers.get(message)).toBe("refused");
    expect((await refusalOf(files, options)).message).toContain(message);
  });
}
