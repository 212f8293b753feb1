/** Reads VaultAccess's auth methods and their configuration from its deployed children. */
import { z } from "zod";
import { tryParseJson } from "../../../provider/shared/json";
import { listValues } from "../../../provider/vault/client/lost-values";
import { findOutputs, type DeployedChild } from "../../shared/state/find-deployment";

/** The fields of `auth/<path>/config` that say whose tokens are accepted. */
export const trustSchema = z.object({
    bound_issuer: z.string().catch(""),
    oidc_discovery_url: z.string().catch(""),
    oidc_client_id: z.string().catch(""),
    jwt_validation_pubkeys: z.array(z.string()).catch([]),
});
export type Trust = z.output<typeof trustSchema>;

export function listDeployedMounts(children: readonly DeployedChild[]): readonly string[] {
    return children.flatMap(({ suffix, outputs: { path } }) =>
        typeof path === "string" && suffix === `auth-${path}` ? path : [],
    );
}

/** Returns undefined until Vault has accepted a configuration. */
export function readDeployedTrust(children: readonly DeployedChild[], mount: string): Trust | undefined {
    const dataJson = findOutputs(children, `config-${mount}`)?.dataJson;
    return typeof dataJson === "string" ? trustSchema.safeParse(tryParseJson(dataJson)).data : undefined;
}

/**
 * Reads a role's subjects and claims, as Vault or its provider has them. The provider joins values with commas.
 * @param anybody the pattern that stands for a role without a subject
 */
export function readBindings(
    subject: unknown,
    boundClaims: unknown,
    anybody = "*",
): { subjects: string[]; claims: Record<string, string[]> } {
    const claims = Object.fromEntries(
        Object.entries(boundClaims ?? {}).map(([claim, values]) => [
            claim,
            listValues(values).flatMap((each) => each.split(",")),
        ]),
    );
    const { sub = [anybody], ...others } = claims;
    return subject ? { subjects: listValues(subject), claims } : { subjects: sub, claims: others };
}

export function listDeployedGroups(children: readonly DeployedChild[]): readonly DeployedChild["outputs"][] {
    return children
        .filter(({ type, suffix }) => type === "vault:identity/group:Group" && suffix.startsWith("group-"))
        .map(({ outputs }) => outputs);
}
