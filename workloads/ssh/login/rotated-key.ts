/** Serializes and parses the value of SshKeyRotation's secret: an SSH key pair and the name of the workers' table. */
import { z } from "zod";
import { PortcullisError } from "../../../provider/shared/errors";
import { tryParseJson } from "../../../provider/shared/json";

const rotatedKeySchema = z.object({
    publicKey: z.string().min(1),
    /** In OpenSSH's format and without a passphrase, because Secrets Manager encrypts the value. */
    privateKey: z.string().min(1),
    /** The name of the DynamoDB table with each worker's user, address, port and host keys. */
    workers: z.string().min(1),
});

export type RotatedKey = Readonly<z.infer<typeof rotatedKeySchema>>;

export function serializeRotatedKey(key: RotatedKey): string {
    return JSON.stringify(key);
}

/** @throws PortcullisError `InvalidInput` if the value is not a rotated key. The error never quotes the value. */
export function parseRotatedKey(value: string | undefined): RotatedKey {
    const parsed = rotatedKeySchema.safeParse(tryParseJson(value ?? ""));
    if (parsed.success) return parsed.data;
    throw new PortcullisError({
        code: "InvalidInput",
        problem: "The secret does not contain a rotated SSH key.",
        remedy: "Use the `secretArn` of an SshKeyRotation. If its secret was edited, move the label AWSCURRENT back to the version before the edit.",
    });
}
