import { expect, test } from "vitest";
import { ClientError } from "@waggle/client";
import { requireSchedules } from "../src/deploy-project.ts";

test("only a stack without schedules is sent to a manager of an earlier release", async () => {
  const unknown = new ClientError("refused", "page not found", { status: 404 });
  const client = { jobs: { list: () => Promise.reject(unknown) } };
  const stack = (Labels: Record<string, string>) => ({
    Services: [{ Spec: { Name: "tidy", Labels, TaskTemplate: { ContainerSpec: { Image: "x" } } } }],
  });
  await requireSchedules(client, stack({}));
  await expect(requireSchedules(client, stack({ "waggle.schedule": "@daily" }))).rejects.toThrow(
    "tidy has a schedule, which needs a newer release",
  );
});
