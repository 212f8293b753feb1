/**
 * Keeps VaultPki from moving to a chain that the stack's clients refuse: a revoked one, or one below a root that they do
 * not trust. OfflineAuthority checks the chain that is deployed already.
 */
import type * as pulumi from "@pulumi/pulumi";
import { joinChain, storedChainSchema } from "../../../../provider/pki/replaced-chains";
import { trustRecordSchema, type RecordedTrust } from "../../../../provider/pki/trust-record";
import {
    formatCertificate,
    getShortFingerprint,
    isSameAuthority,
    isSameCertificate,
    parseBundle,
} from "../../../../provider/pki/x509/issuance";
import { parseCertificate, type ParsedCertificate } from "../../../../provider/pki/x509/parsed-certificate";
import { isRevoked, parseRevocationList } from "../../../../provider/pki/x509/revocation-list";
import type { CheckFailure } from "../../../../provider/engine/resource";
import { throwIfFailures } from "../../../../provider/shared/invalid-args";
import { listRegisteredTrust } from "../../../pki/stack-trust";
import type { DeployedContext } from "../../../shared/labels";
import { warn } from "../../../shared/warn";
import type { ValidatedIssuer } from "./issuer";

export function checkNewChain(
    component: pulumi.Resource,
    { kind, name, guard, readChildren, readResources }: DeployedContext,
    { certificate, parents }: ValidatedIssuer,
): Promise<void> {
    return guard(async () => {
        const records = (await readResources("pki:TrustRecord")).flatMap(
            ({ outputs }) => trustRecordSchema.safeParse(outputs).data ?? [],
        );
        const child = (await readChildren()).find(({ suffix }) => suffix === "certificates");
        const deployed = parseBundle(
            joinChain(storedChainSchema.safeParse(child?.outputs).data?.certificates ?? {}),
        );
        const added = parseBundle(certificate + parents.intermediate).filter(
            (candidate) => !deployed.some((other) => isSameCertificate(candidate, other)),
        );
        throwIfFailures(kind, name, findRevoked(added, records));

        const [oldRoot, root] = [deployed.at(-1), parseCertificate(parents.root)];
        if (oldRoot === undefined || isSameAuthority(oldRoot, root)) return;
        const wasTrusted = records.some(({ roots }) => includesAuthority(parseBundle(roots), root));
        throwIfFailures(kind, name, findUntrusted(oldRoot, root, wasTrusted));
        if (!wasTrusted)
            warn(
                `${name}: signed.root is a new root. Clients refuse new leaves until they trust it.`,
                component,
            );
    });
}

function findRevoked(
    certificates: readonly ParsedCertificate[],
    records: readonly RecordedTrust[],
): readonly CheckFailure[] {
    const authorities = listRegisteredTrust();
    const lists =
        authorities.length > 0
            ? authorities.flatMap((authority) => authority.lists)
            : records.flatMap((record) =>
                  record.lists.map(({ label, der }) => parseRevocationList(der, label)),
              );
    return certificates
        .filter((certificate) => lists.some((list) => isRevoked(certificate, list)))
        .map((certificate) => ({
            property: "signed",
            reason: `${formatCertificate(certificate)} is on a revocation list of this stack. Use the certificate that replaced it.`,
        }));
}

/** The clients of an authority that trusts the old root must have had the new one since the last deployment. */
function findUntrusted(
    oldRoot: ParsedCertificate,
    root: ParsedCertificate,
    wasTrusted: boolean,
): readonly CheckFailure[] {
    const token = `switch-${getShortFingerprint(root)}`;
    return listRegisteredTrust()
        .filter(({ roots, allowOutage }) => includesAuthority(roots, oldRoot) && !allowOutage.includes(token))
        .filter(({ roots }) => !wasTrusted || !includesAuthority(roots, root))
        .map(({ name }) => ({
            property: "signed.root",
            reason: `Clients do not trust the new root ${formatCertificate(root)} yet. Add it to \`trustedRoots\` of OfflineAuthority "${name}", and deploy that first. If you mean it, add "${token}" to \`allowOutage\` there.`,
        }));
}

function includesAuthority(roots: readonly ParsedCertificate[], root: ParsedCertificate): boolean {
    return roots.some((trusted) => isSameAuthority(trusted, root));
}
