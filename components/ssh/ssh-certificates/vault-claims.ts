/** Looks at Vault before SshCertificates writes or deletes an authority there. */
import { z } from "zod";
import { VAULT_ROLE } from "../../../workloads/ssh/certificates/vault-signer";
import type { Context } from "../../shared/children/context";
import { warn } from "../../shared/pulumi/warn";
import { checkClaims, type Claim } from "../../vault/ownership/claims";
import { formatContents } from "../../vault/ownership/decision";
import { VaultReader } from "../../vault/ownership/reader";
import { findDeletionObstacle, shouldRetain } from "../../vault/ownership/retention";
import { describeAuthority, NO_CRITICAL_OPTIONS } from "./vault-authorities";
import { nameArgument, spellArgument } from "../../../provider/shared/text/naming";

const ownRoleSchema = z.object({ allowed_critical_options: z.literal(NO_CRITICAL_OPTIONS) });

/**
 * Returns the authorities that `destroy` must leave, because others have roles in their mounts.
 * @throws PortcullisError as `checkClaims` does
 */
export async function checkVaultClaims(
    { kind, name, parent, readChildren, readResources }: Omit<Context, "tags">,
    parentPath: string,
    authorities: readonly string[],
): Promise<ReadonlySet<string>> {
    const reader = new VaultReader(parent);
    const children = await readChildren();
    const deployed = children
        .filter(({ suffix }) => /^authority-.+-mount$/.test(suffix))
        .map(({ outputs }) => String(outputs.path));
    const stackRoles = await readResources("vault:ssh/secretBackendRole:SecretBackendRole");
    const isInState = (path: string, role: string): boolean =>
        stackRoles.some(({ outputs }) => outputs.backend === path && outputs.name === role);
    const listForeign = async (path: string): Promise<string[]> => {
        const foreign: string[] = [];
        for (const role of await reader.list(`${path}/roles`)) {
            if (
                isInState(path, role) ||
                (role === VAULT_ROLE && (await findRole(reader, path))?.isRecognized)
            )
                continue;
            foreign.push(`the role "${role}"`);
        }
        return foreign;
    };
    const toPath = (authority: string): string => `${parentPath}/${authority}`;
    const added = authorities.filter((authority) => !deployed.includes(toPath(authority)));
    const kept = authorities.filter((authority) => !added.includes(authority));
    const removed = deployed.filter((path) => !authorities.map(toPath).includes(path));
    await checkClaims(parent, { kind, adopt: undefined }, [
        ...added.map((authority): Claim => ({
            what: `The mount "${toPath(authority)}"`,
            property: "vault.mounts",
            // The parent path cannot change once it is deployed.
            ...(deployed.length > 0 && { alternative: `use another name in ${nameArgument("authorities")}` }),
            async find() {
                const found = await reader.findMount("sys/mounts", toPath(authority), "ssh");
                if (found?.description !== describeAuthority(name, authority)) return found;
                return {
                    obstacle: "belongs to a component of this name in another stack, or in a lost state",
                };
            },
        })),
        ...kept
            .map(toPath)
            .filter((path) => !isInState(path, VAULT_ROLE))
            .map((path) => ({
                what: `The role "${path}/roles/${VAULT_ROLE}"`,
                property: "authorities",
                alternative: "copy that role to another name, and delete it",
                find: () => findRole(reader, path),
            })),
        ...removed.map((path) => ({
            what: `The mount "${path}"`,
            property: "authorities",
            alternative: `keep it in ${nameArgument("authorities")}, or first ${describeMove(path)}`,
            find: async () => findDeletionObstacle(await listForeign(path)),
        })),
    ]);
    const report = (message: string): void => {
        warn(message, parent);
    };
    // The claims have already reported a failure of this look-up.
    const below = added.length === 0 ? [] : await reader.listMountsBelow(parentPath).catch(() => []);
    const neighbours = below.filter((path) => !deployed.includes(path)).map((path) => `"${path}"`);
    if (neighbours.length > 0)
        report(
            `${spellArgument("vault.mounts")}: The output ${nameArgument("vault.policy")} also allows signing with a role "${VAULT_ROLE}" of ${formatContents(neighbours)}, which this component did not create. Use a path that has no other mounts below it.`,
        );
    const retained = new Set<string>();
    for (const authority of kept) {
        const path = toPath(authority);
        const mount = {
            what: `The mount "${path}"`,
            listForeign: () => listForeign(path),
            remedy: describeMove(path),
        };
        if (await shouldRetain(mount, report)) retained.add(authority);
    }
    return retained;
}

/** An interrupted update may have written the role without storing it. */
async function findRole(reader: VaultReader, path: string): ReturnType<Claim["find"]> {
    const role = await reader.readListed(`${path}/roles`, VAULT_ROLE);
    return role === undefined ? undefined : { isRecognized: ownRoleSchema.safeParse(role).success };
}

function describeMove(path: string): string {
    return `copy each such role to another mount, and run \`bao delete ${path}/roles/NAME\``;
}
