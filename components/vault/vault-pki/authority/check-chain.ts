/**
 * Keeps VaultPki from moving to a chain that the stack's clients refuse: a revoked one, or one below a root that they do
 * not trust. OfflineAuthority checks the chain that is deployed already.
 */
import { chainHistorySchema, joinChain } from "../../../../provider/pki/replaced-chains";
import { summarizeTrust, trustRecordSchema, type RecordedTrust } from "../../../../provider/pki/trust-record";
import {
    formatCertificate,
    getShortFingerprint,
    hasSameKey,
    includesAuthority,
    includesCertificate,
    isSameAuthority,
    isSameCertificate,
    parseBundle,
} from "../../../../provider/pki/x509/issuance";
import { parseCertificate, type ParsedCertificate } from "../../../../provider/pki/x509/parsed-certificate";
import { isRevoked, parseRevocationList } from "../../../../provider/pki/x509/revocation-list";
import type { CheckFailure } from "../../../../provider/engine/resource";
import { formatTime } from "../../../../provider/pki/x509/chain";
import { throwIfFailures } from "../../../../provider/shared/invalid-args";
import { nameArgument, nameComponent, withNaming } from "../../../../provider/shared/text/naming";
import { isPluginProcess } from "../../../../provider/engine/classes/plugin";
import { listRegisteredTrust } from "../../../pki/stack-trust";
import type { DeployedContext, ComponentContext } from "../../../shared/children/context";
import { inform } from "../../../shared/pulumi/warn";
import { findOutputs } from "../../../shared/state/find-deployment";
import type { ValidatedIssuer } from "./issuer";

/** Resolves to whether the root is a new one that no OfflineAuthority vouches for, which the lock-out check refuses. */
export function checkNewChain(
    { kind, name, parent, guard, readChildren, readResources }: ComponentContext & DeployedContext,
    { certificate, parents }: ValidatedIssuer,
): Promise<boolean> {
    return guard(async () => {
        const records = (await readResources("pki:TrustRecord")).flatMap(({ urn, outputs }) => {
            const record = trustRecordSchema.safeParse(outputs).data;
            return record === undefined ? [] : { ...record, owner: urn.replace(/-\d+$/, "") };
        });
        const history = chainHistorySchema.safeParse(findOutputs(await readChildren(), "certificates")).data;
        const deployed = parseBundle(joinChain(history?.certificates ?? {}));
        const added = parseBundle(certificate + parents.intermediate).filter(
            (candidate) => !includesCertificate(deployed, candidate),
        );
        throwIfFailures(kind, name, findRevoked(added, records));
        const note = describeNewIssuer(deployed[0], parseCertificate(certificate));
        if (note !== undefined) inform(`${name}: ${note}`, parent);

        const [oldRoot, root] = [deployed.at(-1), parseCertificate(parents.root)];
        if (oldRoot === undefined || isSameAuthority(oldRoot, root)) return false;
        const wasTrusted = records.some(({ owner }) =>
            includesAuthority(summarizeTrust(records.filter((record) => record.owner === owner)).roots, root),
        );
        // Below an expired root, there is nothing left to break.
        if (oldRoot.notAfter > new Date())
            throwIfFailures(kind, name, findUntrusted(oldRoot, root, wasTrusted));
        return !wasTrusted && !listRegisteredTrust().some(({ roots }) => includesAuthority(roots, oldRoot));
    });
}

function describeNewIssuer(
    before: ParsedCertificate | undefined,
    issuer: ParsedCertificate,
): string | undefined {
    if (before === undefined || isSameCertificate(before, issuer)) return undefined;
    if (before.notAfter <= new Date())
        return "The earlier issuer has expired, so every server must renew its certificate now.";
    const end = formatTime(before.notAfter);
    const handover = `Servers get the new issuer with their next certificate, which is due before ${end}.`;
    return hasSameKey(before, issuer)
        ? handover
        : `${handover} Unless it is revoked, the replaced key works until then: \`portcullis status\` shows how to revoke it.`;
}

function findRevoked(
    certificates: readonly ParsedCertificate[],
    records: readonly RecordedTrust[],
): readonly CheckFailure[] {
    const authorities = listRegisteredTrust();
    // The plugin may not have constructed every authority yet.
    const recorded = authorities.length === 0 || isPluginProcess() ? records : [];
    const lists = recorded
        .flatMap((record) => record.lists.map(({ label, der }) => parseRevocationList(der, label)))
        .concat(authorities.flatMap((authority) => authority.lists));
    return certificates
        .filter((certificate) => lists.some((list) => isRevoked(certificate, list)))
        .map((certificate) => ({
            property: "signed",
            reason: `${formatCertificate(certificate)} is on a CRL of this stack. Use the certificate that replaced it.`,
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
        .map(({ name, naming }) => ({
            property: "signed.root",
            reason: `Clients do not trust the new root ${formatCertificate(root)} yet. ${withNaming(naming, () => formatTrustStep(name, token))}`,
        }));
}

/** Names the arguments of the authority, whose user may differ from the issuer's. */
function formatTrustStep(name: string, token: string): string {
    return `Add it to ${nameArgument("trustedRoots")} of ${nameComponent("OfflineAuthority", name)}, and finish that deployment first. If you mean it, add "${token}" to ${nameArgument("allowOutage")} there.`;
}
