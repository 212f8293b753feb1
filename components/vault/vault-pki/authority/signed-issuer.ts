/**
 * Imports VaultPki's signed issuer and its CA certificates into Vault, and makes that issuer the mount's default. Also
 * pins the CA chain (`manual_chain`) of every issuer, including former issuers that this one has replaced.
 */
import { hash } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import { SignedCertificates } from "../../../../provider/pki/classes/signed-certificates";
import type { PkiContext } from "../context";
import type { ValidatedIssuer } from "./issuer";
import { chooseChains, type IssuerChains } from "./issuer-chains";
import { LookupGuard } from "../transforms";
import { loadVault } from "../vault";
import { valueIfKnown } from "../../../shared/arguments/plain-values";
import { withoutDependencies } from "../../../shared/pulumi/output-dependencies";
import { withMockFallback } from "../../../shared/pulumi/mock-fallback";
import { nameArgument, nameOutput, nameProperty } from "../../../../provider/shared/text/naming";
import { shellQuote } from "../../../../provider/shared/text/shell-quote";

/** The issuers' CA chains, and a digest of the mount path and certificates that they were chosen for. */
export interface ChosenChains {
    readonly digest: string;
    readonly chains: IssuerChains;
}

/**
 * Returns the issuer's path, and the chains, which resolve once the resources for former issuers' chains are declared.
 * @param requests the CSRs in PEM, newest key first. Undefined if the same deployment signs the issuer.
 */
export function declareSignedIssuer(
    context: PkiContext,
    validated: pulumi.Output<ValidatedIssuer>,
    requests: readonly pulumi.Output<string>[] | undefined,
) {
    const { pkisecret } = loadVault();
    const { name, settings, chain } = context;
    const backend = settings.mount;
    const retention = { retainOnDelete: settings.keepOnDestroy };
    const { intermediate, root } = validated.parents;
    if (requests !== undefined) checkAgainstRequests(context, validated, requests);
    const { SecretBackendIntermediateSetSigned: SetSigned } = pkisecret;
    const importCertificate = (suffix: string, certificate: pulumi.Output<string>) =>
        chain.create(SetSigned, `${name}-${suffix}`, { backend, certificate }, retention);
    // The CA chain is a separate import, so that renewing the intermediate or root does not replace the issuer.
    const chainImport = importCertificate("chain", pulumi.concat(intermediate, root));
    const issuerImport = importCertificate("signed", validated.certificate);
    // If the lookup of the chains fails, this guard makes the issuer resource fail with the same error.
    const lookupGuard = new LookupGuard(context.parent);
    const chosenChains = pulumi
        .all([validated, chainImport.urn, issuerImport.urn, chainImport.id, issuerImport.id])
        .apply(([current, chainUrn, issuerUrn]) =>
            lookUpChains(context, current, [chainUrn, issuerUrn], lookupGuard),
        );
    const chainIds = pulumi
        .all([chosenChains, validated.name])
        .apply(([{ chains }, issuerName]) => chains[issuerName]?.ids ?? []);
    // Vault returns no id when it imports a certificate that it already has. In that case, use the first id of the
    // issuer's chain, which is the issuer's own id, or else the issuer's name.
    const issuerRef = issuerImport.importedIssuers.apply((importedIds: readonly string[] | undefined) =>
        importedIds?.[0] === undefined
            ? pulumi.all([chainIds, validated.name]).apply(([[id], issuerName]) => id ?? issuerName)
            : pulumi.output(importedIds[0]),
    );
    const issuer = chain.create(
        pkisecret.SecretBackendIssuer,
        `${name}-issuer`,
        {
            backend,
            issuerRef: withoutDependencies(issuerRef),
            issuerName: validated.name,
            manualChains: withoutDependencies(chainIds),
            // Refuse a leaf certificate that would outlive the issuer, rather than shorten it. Once the issuer
            // has expired, a shortened leaf would be expired too, and cert-manager would renew it in a loop.
            leafNotAfterBehavior: "err",
            usage: validated.signsLists.apply(
                (signsLists) =>
                    `${signsLists ? "crl-signing," : ""}issuing-certificates,ocsp-signing,read-only`,
            ),
        },
        // The provider cannot change `issuerRef` in place. The former issuer is retained for its revocation list.
        { retainOnDelete: true, replaceOnChanges: ["issuerRef"], ...lookupGuard.options },
    );
    const defaultArgs = {
        backend,
        default: withoutDependencies(issuer.issuerId),
        defaultFollowsLatestIssuer: false,
    };
    chain.create(pkisecret.SecretBackendConfigIssuers, `${name}-issuers`, defaultArgs, retention);
    const formerChainsDeclared = declareFormerChains(context, validated.name, chosenChains);
    return {
        path: pulumi.interpolate`${backend}/issuer/${issuer.issuerId}`,
        chains: pulumi.output(formerChainsDeclared.then(() => chosenChains)),
    };
}

/** Declares the check that runs before any import, and rejects a certificate that matches none of the CSRs. */
function checkAgainstRequests(
    { name, settings, chain, warn }: PkiContext,
    validated: pulumi.Output<ValidatedIssuer>,
    requests: readonly pulumi.Output<string>[],
): void {
    const { root } = validated.parents;
    // Pulumi leaves out a property that resolves to undefined, whatever its type says.
    const intermediate = validated.parents.intermediate.apply(
        (pem) => pem || undefined,
    ) as pulumi.Output<string>;
    const certificateCheck = chain.create(SignedCertificates, `${name}-certificates`, {
        signed: { issuer: validated.certificate, intermediate, root },
        requests: { issuer: requests.map(withoutDependencies) },
        issuesFor: { issuer: [...settings.limits.domains] },
        // A leaf keeps the chain that it was issued with.
        overlap: settings.limits.leafLifetime,
    });
    // `answered.issuer` is the index of the CSR that the certificate was signed for. Index 0 is the newest CSR.
    withMockFallback(certificateCheck.answered, {}).apply(({ issuer: requestIndex = 0 }) => {
        if (requestIndex > 0)
            warn(
                `${nameProperty("signed.issuer")} was signed for the previous CSR. Sign the output ${nameOutput("request")}, and use its certificate.`,
            );
    });
}

/**
 * Reads the issuers from Vault and chooses their chains. If Vault is unreachable, returns the chains of the last
 * `pulumi up`. If the certificates have changed since that update, its chains are outdated, and `lookupGuard` fails the
 * deployment.
 */
async function lookUpChains(
    { settings: { mount: backend }, lookups, lastUpdate, warn }: PkiContext,
    validated: ValidatedIssuer,
    importUrns: readonly string[],
    lookupGuard: LookupGuard,
): Promise<ChosenChains> {
    const { certificate, parents } = validated;
    const digest = hash("sha256", [backend, certificate, parents.intermediate, parents.root].join());
    try {
        const storedIssuers = await lookups.listIssuers(backend);
        const chains = chooseChains(storedIssuers, validated);
        if (storedIssuers.length > 0 && chains[validated.name] === undefined)
            warn(
                `The mount "${backend}" lacks a certificate of ${nameArgument("signed")}, for example after a restore. Import the certificates again: run \`pulumi up ${importUrns.map((urn) => `--replace ${shellQuote(urn)}`).join(" ")}\`.`,
                { isNow: true },
            );
        return { digest, chains };
    } catch (error) {
        const { issuerChains } = await lastUpdate;
        if (issuerChains?.digest !== digest && !pulumi.runtime.isDryRun()) lookupGuard.fail(error);
        return { digest, chains: issuerChains?.chains ?? {} };
    }
}

/**
 * Pins the chains of former issuers. The program no longer declares those issuers, so their names come from
 * `chosenChains`. While that output is unknown in a preview, the names come from the last `pulumi up`.
 */
async function declareFormerChains(
    { name, settings: { mount: backend }, chain, lastUpdate }: PkiContext,
    currentName: pulumi.Output<string>,
    chosenChains: pulumi.Output<ChosenChains>,
): Promise<void> {
    const currentIssuerName = await valueIfKnown(currentName);
    let chains = (await lastUpdate).issuerChains?.chains ?? {};
    // `isSecret` is only used to wait for the output: it resolves even if the value is unknown and `apply` never runs.
    await pulumi.isSecret(chosenChains.apply((resolved) => void (chains = resolved.chains)));
    for (const [issuerName, { ids }] of Object.entries(chains).sort(([a], [b]) => a.localeCompare(b))) {
        if (issuerName === currentIssuerName) continue;
        const dataJson = chosenChains.apply((resolved) => {
            const issuerChain = resolved.chains[issuerName];
            return JSON.stringify({
                issuer_name: issuerName,
                leaf_not_after_behavior: issuerChain?.leafNotAfterBehavior,
                manual_chain: issuerChain?.ids,
                usage: issuerChain?.usage,
            });
        });
        const path = `${backend}/issuer/${ids[0] ?? issuerName}`;
        chain.create(
            loadVault().generic.Endpoint,
            `${name}-${issuerName}-chain`,
            { path, dataJson: withoutDependencies(dataJson), disableRead: true, disableDelete: true },
            // Replace rather than update: the provider records a failed update as done, and a refresh cannot read the
            // chain back, whereas a failed creation is retried.
            { replaceOnChanges: ["dataJson"] },
        );
    }
}
