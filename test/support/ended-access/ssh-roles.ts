/** Keeps the inline policies that a stack gives to roles, as IAM does, and has the IAM simulator decide on calls. */
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { z } from "zod";
import { listen } from "../../../emulators/shared/listening";
import { simulate, type Simulator } from "../../oracles/aws/iam-simulate";

const requestSchema = z.object({
    operation: z.string(),
    type: z.literal("aws:iam/rolePolicy:RolePolicy"),
    id: z.string(),
    state: z.object({ role: z.string(), policy: z.string() }),
});

export interface Roles {
    /** For `PORTCULLIS_AWS_HOOK`. */
    readonly address: string;
    /** While false, every change of a policy fails. */
    isReachable: boolean;
    readonly allows: (role: string, action: string, resource: string) => Promise<boolean>;
    readonly close: () => Promise<void>;
}

/** @param hook the address of `startLiveAws`, which gets all other requests */
export async function startRoles(simulator: Simulator, hook: string): Promise<Roles> {
    const policies = new Map<string, z.infer<typeof requestSchema>["state"]>();
    const answer = async (body: string): Promise<Response> => {
        const { data: change } = requestSchema.safeParse(JSON.parse(body));
        if (change === undefined) return fetch(hook, { method: "POST", body });
        if (!roles.isReachable) return new Response("IAM is unreachable.", { status: 503 });
        if (change.operation === "delete") policies.delete(change.id);
        else policies.set(change.id, change.state);
        return Response.json({});
    };
    const server = createServer((request, response) => {
        text(request)
            .then(answer)
            .then(async (given) => response.writeHead(given.status).end(await given.text()))
            .catch((error: unknown) => response.writeHead(500).end(String(error)));
    });
    const { port, close } = await listen(server);
    const roles: Roles = {
        address: `http://127.0.0.1:${port}`,
        isReachable: true,
        async allows(role, action, resource) {
            const call = {
                principal: `arn:aws:iam::123456789012:role/${role}`,
                action,
                resource,
                context: {},
            };
            const attempts = [...policies.values()]
                .filter((each) => each.role === role)
                .map(({ policy }) => ({
                    ...call,
                    identityPolicy: z.looseObject({}).parse(JSON.parse(policy)),
                }));
            return (await simulate(simulator, attempts)).includes("Allowed");
        },
        close,
    };
    return roles;
}
