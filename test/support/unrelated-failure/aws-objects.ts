/** Keeps what the stand-in for AWS was told to write, as the service would, apart from any stack's state. */
import type { HookRequest } from "../../../tools/pulumi/plugins/aws/hook";
import { startHookServer, type HookServer } from "../aws/hook-server";
import { UNRELATED } from "./interruption";

export class AwsObjects {
    /** Runs before each operation on an unrelated bucket, which fails if this rejects. */
    public onUnrelated: ((operation: string) => Promise<void>) | undefined;
    readonly #objects = new Map<string, HookRequest["state"]>();

    serve(): Promise<HookServer> {
        return startHookServer(async ({ operation, type, id, state }) => {
            if (id.startsWith(UNRELATED)) await this.onUnrelated?.(operation);
            if (operation === "delete") this.#objects.delete(`${type} ${id}`);
            else if (operation !== "call") this.#objects.set(`${type} ${id}`, state);
            return {};
        });
    }

    list(): Readonly<Record<string, unknown>> {
        return Object.fromEntries(this.#objects);
    }
}
