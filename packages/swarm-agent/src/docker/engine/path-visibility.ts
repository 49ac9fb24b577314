import { createSystemClock } from "../../clock.ts";
import { EngineClient } from "./client.ts";
import { EngineError } from "./errors.ts";

const NO_IMAGE = `sha256:${"0".repeat(64)}`;

/**
 * Whether the Engine can mount this path. A confined one, such as Ubuntu's snap, has another view
 * of the files. The Engine checks the mounts of a container before it looks for the image, so this
 * creates nothing. Also true if the result is inconclusive.
 * @throws EngineError if the Engine is unreachable.
 */
export async function seesPath(engine: EngineClient, path: string): Promise<boolean> {
  const statusFor = async (Source: string): Promise<number | undefined> => {
    const Mounts = [{ Type: "bind", Source, Target: "/probe", ReadOnly: true }];
    const body = { Image: NO_IMAGE, HostConfig: { NetworkMode: "none", Mounts } };
    try {
      await engine.call("POST", "/containers/create", { body });
      return undefined;
    } catch (error) {
      if (error instanceof EngineError && error.status !== 0) return error.status;
      throw error;
    }
  };
  // The second call proves that the path was the reason.
  return (await statusFor(path)) !== 400 || (await statusFor("/")) !== 404;
}

/** As {@link seesPath}, for the Engine at a Unix socket. */
export function engineSeesPath(socketPath: string, path: string): Promise<boolean> {
  return seesPath(new EngineClient(socketPath, createSystemClock()), path);
}
