/** Answers the hook of the stand-in for AWS, so that a test can watch, hold or fail its operations. */
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { listen } from "../../../emulators/shared/listening";
import type { HookRequest } from "../../../tools/pulumi/plugins/aws/hook";

export interface HookServer {
    /** For `PORTCULLIS_AWS_HOOK`. */
    readonly address: string;
    readonly close: () => Promise<void>;
}

/** @param answer returns the outputs to override. If it rejects, the operation fails with that message. */
export async function startHookServer(
    answer: (request: HookRequest) => Promise<object>,
): Promise<HookServer> {
    const server = createServer((incoming, response) => {
        void json(incoming)
            // The stand-in posts nothing else.
            .then((request) => answer(request as HookRequest))
            .then(
                (outputs) => response.end(JSON.stringify(outputs)),
                (error: unknown) => response.writeHead(400).end(String(error)),
            );
    });
    const { port, close } = await listen(server);
    return { address: `http://127.0.0.1:${port}`, close };
}
