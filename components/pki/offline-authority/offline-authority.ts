/** Defines the OfflineAuthority component: a three-tier PKI whose root key stays offline. */
import * as pulumi from "@pulumi/pulumi";
import type { OfflineAuthorityArgs, SignedArgs } from "./args";
import { createAuthoritySchema, checkSignedArgs, explainExhaustedPath } from "./schema";
import { createDevelopmentHierarchy } from "./development";
import {
    predictCertificates,
    buildAuthorityFiles,
    buildAuthorityTls,
    type AuthorityFiles,
    type AuthorityTls,
} from "./files";
import { checkSignedKeys } from "./signed-keys";
import { formatSigningSteps, findUnsignedTiers, SIGNED_TIERS } from "./signing-steps";
import { createOfflineHierarchy, type Hierarchy } from "./hierarchy";
import { parseDeclaredTrust, withoutUnsignedLists } from "./trust/declared-trust";
import { planHistory } from "./trust/deployed-trust";
import { listValidCertificates, type AuthorityCertificate } from "./valid-certificates";
import { publishTrust } from "./trust/publish-trust";
import type { PublishedList } from "../../../provider/pki/trust-record";
import { registerTrust } from "../stack-trust";
import { checkStillSigned } from "../keep-signed";
import { createInputGate } from "../../shared/pulumi/guard";
import { inform, warn, warnNow } from "../../shared/pulumi/warn";
import { withMockFallback } from "../../shared/pulumi/mock-fallback";
import { Component } from "../../shared/component";
import { chooseWording, getNaming, nameProperty, spellArgument } from "../../../provider/shared/text/naming";

/** "requests" while the root, intermediate or server certificate is still missing, then "signed". */
export type AuthorityStage = "requests" | "signed";

/**
 * A three-tier PKI: a root CA, an intermediate CA, and Vault's server certificate. The component creates the
 * CSRs. An operator signs them offline, with `portcullis sign csr` or any other tool. The component then validates
 * the signed certificates at preview. The root's key never appears in an input, state, output or log.
 */
export class OfflineAuthority extends Component {
    /**
     * "requests" until all certificates are signed, then "signed". This is a plain value, not an output, so the program
     * can branch on it. Always "signed" with `mode: "development"`.
     */
    public readonly stage: AuthorityStage;
    /** The CSRs, PEM, for an operator to sign. Export them as a stack output. */
    public readonly requests: pulumi.Output<Record<"intermediate" | "server", string>>;
    /** The PEM files of the PKI; undefined until all certificates are signed. `whenSigned` checks this for you. */
    public readonly files: AuthorityFiles | undefined;
    /** The files for a server's TLS configuration; undefined until everything is signed. */
    public readonly tls: AuthorityTls | undefined;
    /** The earliest expiry of the certificates, ISO 8601 in UTC; undefined until a certificate is signed. */
    public readonly notAfter: pulumi.Output<string> | undefined;
    /** The roots that clients must trust, PEM: `signed.root`, then `trustedRoots`. Empty until a root is signed. */
    public readonly roots: pulumi.Output<string>;
    /** The checked CRLs of `revocation`, for a web server of your own. */
    public readonly revocationLists: pulumi.Output<PublishedList[]>;
    /** Every certificate that was deployed and has not expired, including replaced and revoked ones. Not secret. */
    public readonly validCertificates: pulumi.Output<AuthorityCertificate[]>;

    /** @param handIn only for ProductionVault: what to do with the signed files */
    constructor(
        name: string,
        args: OfflineAuthorityArgs,
        opts?: pulumi.ComponentResourceOptions,
        handIn?: string,
    ) {
        super({ type: "portcullis:index:OfflineAuthority" }, name, opts);
        args = this.parseArgs(withoutUnsignedLists(args), createAuthoritySchema(name));
        const isDevelopment = args.mode === "development";
        const certificates = isDevelopment ? {} : this.normaliseSigned(args.signed ?? {});
        this.stage = isDevelopment || findUnsignedTiers(certificates).length === 0 ? "signed" : "requests";
        const deployed = this.createChildContext(args);
        const stillSigned = checkStillSigned(deployed, "signed", args).then(() => {
            if (this.stage === "requests")
                inform(formatSigningSteps(args, certificates, handIn), this, { isStanding: true });
        });
        const trust = parseDeclaredTrust(args, certificates);
        registerTrust({
            name,
            naming: getNaming(),
            roots: trust.roots,
            lists: trust.lists,
            allowOutage: args.allowOutage ?? [],
        });
        const checked = stillSigned.then(() =>
            deployed.guard(() => checkSignedKeys(deployed, args, certificates)),
        );
        const published = checked.then(() => publishTrust(this, deployed, args, trust));
        const afterCheck = createInputGate(published);
        // Certificates depend on the lists that they name, so the lists stay for as long as a protected cluster does.
        const dependsOn = published.then(
            ({ resources }) => resources,
            () => [],
        );
        const hierarchy = isDevelopment
            ? this.createForDevelopment(name, args)
            : createOfflineHierarchy(name, args, certificates, {
                  parent: this,
                  checked,
                  afterCheck,
                  dependsOn,
              });

        // What takes an output depends on the record, which Pulumi then keeps for as long as that resource is behind.
        const recorded = pulumi.output(dependsOn.then((records) => records.map(({ urn }) => urn)));
        const afterRecord = <T>(output: pulumi.Output<T>) => recorded.apply(() => output);
        const { signed, privateKey, requests } = hierarchy;
        const current =
            signed &&
            (isDevelopment
                ? withMockFallback(signed.certificates, {})
                : afterRecord(predictCertificates(signed, certificates)));
        this.roots = current?.apply(({ root = "" }) => root + trust.otherRoots) ?? pulumi.output("");
        this.revocationLists = afterRecord(pulumi.output(published.then(({ lists }) => lists)));
        this.validCertificates = pulumi.unsecret(
            pulumi.output(current ?? {}).apply(async (chain) => {
                const now = new Date();
                return listValidCertificates(planHistory((await published).history, chain, now), trust, now);
            }),
        );
        if (this.stage === "signed" && signed !== undefined && privateKey !== undefined) {
            this.files = buildAuthorityFiles(
                signed,
                privateKey,
                afterRecord(withMockFallback(signed.certificates, {})),
            );
            this.tls = buildAuthorityTls(signed, this.files, this.roots, current);
        }
        this.notAfter = signed?.notAfter;
        // For each tier, `answered` has the index of the CSR that the certificate was issued for. 0 is the current CSR,
        // and a higher index is an earlier CSR.
        const answered = signed && withMockFallback(signed.answered, {});
        answered?.apply((requestIndexByTier) => {
            for (const tier of SIGNED_TIERS.filter((candidate) => (requestIndexByTier[candidate] ?? 0) > 0)) {
                warn(
                    `${nameProperty(`signed.${tier}`)} was issued for the previous CSR. Sign requests.${tier}, and replace ${nameProperty(`signed.${tier}`)} with the new certificate.`,
                    this,
                );
            }
        });
        this.requests = pulumi.output(requests);
        this.registerOutputs({
            // Waiting here keeps the program running until the check is done.
            stage: afterCheck(this.stage),
            requests: this.requests,
            files: this.files,
            notAfter: this.notAfter,
            roots: this.roots,
            validCertificates: this.validCertificates,
        });
    }

    /**
     * Runs the callback immediately if all certificates are signed. Use it to declare resources that need them.
     *
     * @returns the callback's result; undefined if it did not run
     */
    public whenSigned<T>(declare: (files: AuthorityFiles, tls: AuthorityTls) => T): T | undefined {
        return this.files === undefined || this.tls === undefined ? undefined : declare(this.files, this.tls);
    }

    /** Logs warnings about the signed certificates, and returns the certificates as normalised PEM. */
    private normaliseSigned(signed: SignedArgs): SignedArgs {
        const result = checkSignedArgs(signed);
        const expired = result.problems.filter(({ isExpired }) => isExpired === true);
        for (const finding of [...expired, ...result.warnings]) {
            const { property, problem, remedy } = finding;
            (expired.includes(finding) ? warnNow : warn)(
                `${spellArgument(property)}: ${problem} ${remedy}`,
                this,
            );
        }
        const exhausted = explainExhaustedPath(result.certificates);
        if (exhausted !== undefined) warn(chooseWording("signed: ", "") + exhausted, this);
        return result.certificates;
    }

    private createForDevelopment(name: string, args: OfflineAuthorityArgs): Hierarchy {
        if (args.intermediate.permittedDnsDomains !== undefined)
            inform(
                `${spellArgument("permittedDnsDomains")} is not applied: @pulumi/tls does not support name constraints.`,
                this,
                { isStanding: true },
            );
        return createDevelopmentHierarchy(name, args, {
            parent: this,
            kind: "OfflineAuthority in development",
            subjectPrefix: `${pulumi.getProject()} ${pulumi.getStack()} ${name}`,
        });
    }
}
