/** Loads the STS emulator's identity providers and IAM roles from a YAML or JSON file. */
import { dirname, resolve } from "node:path";
import { z } from "zod";
import { readFileText } from "../../../provider/shared/input/file-text";
import { LIMITS } from "../../../provider/shared/input/limits";
import { parseYaml } from "../../../provider/shared/input/yaml";
import type { StsAccount } from "./account";
import { jwksSchema } from "./provider-keys";

const samlProviderSchema = z.strictObject({
    arn: z.string(),
    /** Path of the identity provider's metadata, relative to the configuration file. */
    metadataFile: z.string(),
});
const oidcProviderSchema = z.strictObject({
    accountId: z.string(),
    url: z.string(),
    clientIds: z.array(z.string()),
    keys: jwksSchema.optional(),
});
const roleSchema = z.strictObject({
    arn: z.string(),
    trustPolicy: z.unknown(),
    maxSessionDuration: z.number().optional(),
});
const fileSchema = z.strictObject({
    samlProviders: z.array(samlProviderSchema).default([]),
    oidcProviders: z.array(oidcProviderSchema).default([]),
    roles: z.array(roleSchema),
});

/** Registers the file's providers and roles in the account. Throws if the file is malformed. */
export function loadConfiguration(account: StsAccount, path: string): void {
    const parsed = fileSchema.safeParse(parseYaml(readFileText(path, LIMITS.yaml), `The file ${path}`));
    if (!parsed.success) {
        throw new Error(
            `${path} is not a valid STS emulator configuration: ${z.prettifyError(parsed.error)}`,
        );
    }
    const { samlProviders, oidcProviders, roles } = parsed.data;
    for (const { arn, metadataFile } of samlProviders) {
        const metadata = readFileText(resolve(dirname(path), metadataFile));
        account.putSamlProvider({ arn, metadata });
    }
    for (const provider of oidcProviders) account.putOidcProvider(provider);
    for (const role of roles) account.putRole(role);
}
