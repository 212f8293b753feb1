/** Chooses the way back in at the gates that rely on another part of the stack for it. */
import type { ComponentAccess } from "../../provider/read-access";
import { listValidEntries } from "../../provider/shared/access/gate";
import { AWS_SIGN_IN_RECOVERY, VAULT_SIGN_IN_RECOVERY } from "../../provider/shared/access/stored/record";
import { ADMINISTRATORS_GATE } from "../../provider/vault/initialization/access";

const BY_CERTIFICATE = {
    briefRecovery: "Deploy the last arguments with an administrator's certificate.",
    recovery:
        "The certificates of Vault's administrators still work: restore the arguments, and run `pulumi up` with one of them.",
};

/** A record cannot know the rest of its stack, and those of releases up to 0.6.0 name ways that it may lack. */
export function chooseRecoveries(
    components: readonly ComponentAccess[],
    now: Date,
): readonly ComponentAccess[] {
    const administrations = components.flatMap(({ access }) =>
        access.gates.filter(({ id }) => id === ADMINISTRATORS_GATE),
    );
    // No record names its cluster, so each must have a valid certificate.
    const hasCertificate =
        administrations.length > 0 && administrations.every((gate) => listValidEntries(gate, now).length > 0);
    const recoveries = new Map([
        ["FederatedCredentials", AWS_SIGN_IN_RECOVERY],
        ["VaultAccess", hasCertificate ? BY_CERTIFICATE : VAULT_SIGN_IN_RECOVERY],
    ]);
    return components.map((component) => {
        const gates = component.access.gates.map((gate) => ({ ...gate, ...recoveries.get(component.type) }));
        return { ...component, access: { ...component.access, gates } };
    });
}
