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
import type { Context } from "../../shared/children/context";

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
        const certificates = isDevelopment ? {} : normaliseSigned(this, args.signed ?? {});
        this.stage = isDevelopment || findUnsignedTiers(certificates).length === 0 ? "signed" : "requests";
        const steps = this.stage === "requests" ? formatSigningSteps(args, certificates, handIn) : undefined;
        const context = checkAndPublish(this.createChildContext(args), args, certificates, steps);
        const hierarchy = isDevelopment
            ? createForDevelopment(context, args)
            : createOfflineHierarchy(name, args, certificates, context);
        const outputs = buildOutputs(context, hierarchy, isDevelopment, this.stage);
        warnOfPreviousRequests(this, hierarchy);

        this.requests = pulumi.output(hierarchy.requests);
        this.files = outputs.files;
        this.tls = outputs.tls;
        this.notAfter = hierarchy.signed?.notAfter;
        this.roots = outputs.roots;
        this.revocationLists = outputs.revocationLists;
        this.validCertificates = outputs.validCertificates;
        const { tls, revocationLists, ...stored } = this.collectOutputs();
        // Waiting here keeps the program running until the check is done.
        this.registerOutputs({ ...stored, stage: context.afterCheck(this.stage) });
    }

    /**
     * Runs the callback immediately if all certificates are signed. Use it to declare resources that need them.
     *
     * @returns the callback's result; undefined if it did not run
     */
    public whenSigned<T>(declare: (files: AuthorityFiles, tls: AuthorityTls) => T): T | undefined {
        return this.files === undefined || this.tls === undefined ? undefined : declare(this.files, this.tls);
    }
}

/** Logs warnings about the signed certificates, and returns the certificates as normalised PEM. */
function normaliseSigned(component: pulumi.Resource, signed: SignedArgs): SignedArgs {
    const { problems, warnings, certificates } = checkSignedArgs(signed);
    const format = ({ property, problem, remedy }: (typeof warnings)[number]) =>
        `${spellArgument(property)}: ${problem} ${remedy}`;
    for (const problem of problems) if (problem.isExpired === true) warnNow(format(problem), component);
    for (const warning of warnings) warn(format(warning), component);
    const exhausted = explainExhaustedPath(certificates);
    if (exhausted !== undefined) warn(chooseWording("signed: ", "") + exhausted, component);
    return certificates;
}

/**
 * Checks the certificates against the stack, and then publishes the CRLs and records the roots.
 * @param steps what is left to sign, which is printed unless a certificate has only gone missing
 */
function checkAndPublish(
    context: Context,
    args: OfflineAuthorityArgs,
    certificates: SignedArgs,
    steps?: string,
) {
    const { name, parent, guard } = context;
    const stillSigned = checkStillSigned(context, "signed", args).then(() => {
        if (steps !== undefined) inform(steps, parent, { isStanding: true });
    });
    const trust = parseDeclaredTrust(args, certificates);
    const { roots, lists } = trust;
    registerTrust({ name, naming: getNaming(), roots, lists, allowOutage: args.allowOutage ?? [] });
    const checked = stillSigned.then(() => guard(() => checkSignedKeys(context, args, certificates)));
    const published = checked.then(() => publishTrust(context, args, trust));
    // Certificates depend on the lists that they name, so the lists stay for as long as a protected cluster does.
    const dependsOn = published.then(
        ({ resources }) => resources,
        () => [],
    );
    return { ...context, trust, checked, published, afterCheck: createInputGate(published), dependsOn };
}

function createForDevelopment({ name, parent }: Context, args: OfflineAuthorityArgs): Hierarchy {
    const note = `${spellArgument("permittedDnsDomains")} is not applied: @pulumi/tls does not support name constraints.`;
    if (args.intermediate.permittedDnsDomains !== undefined) inform(note, parent, { isStanding: true });
    const subjectPrefix = `${pulumi.getProject()} ${pulumi.getStack()} ${name}`;
    return createDevelopmentHierarchy(name, args, {
        parent,
        kind: "OfflineAuthority in development",
        subjectPrefix,
    });
}

function buildOutputs(
    { trust, published, dependsOn }: ReturnType<typeof checkAndPublish>,
    { signed, privateKey }: Hierarchy,
    isDevelopment: boolean,
    stage: AuthorityStage,
) {
    // What takes an output depends on the record, which Pulumi then keeps for as long as that resource is behind.
    const recorded = pulumi.output(dependsOn.then((records) => records.map(({ urn }) => urn)));
    const afterRecord = <T>(output: pulumi.Output<T>) => recorded.apply(() => output);
    const validated = signed && withMockFallback(signed.certificates, {});
    const current =
        signed && (isDevelopment ? validated : afterRecord(predictCertificates(signed, trust.certificates)));
    const roots = current?.apply(({ root = "" }) => root + trust.otherRoots) ?? pulumi.output("");
    const revocationLists = afterRecord(pulumi.output(published.then(({ lists }) => lists)));
    const valid = pulumi.output(current ?? {}).apply(async (chain) => {
        const now = new Date();
        return listValidCertificates(planHistory((await published).history, chain, now), trust, now);
    });
    const files =
        stage === "signed"
            ? validated && privateKey && buildAuthorityFiles(afterRecord(validated), privateKey)
            : undefined;
    const tls = files && current && buildAuthorityTls(current, files, roots);
    return { roots, revocationLists, validCertificates: pulumi.unsecret(valid), files, tls };
}

function warnOfPreviousRequests(component: pulumi.Resource, { signed }: Hierarchy): void {
    if (signed === undefined) return;
    // For each tier, `answered` has the index of the CSR that the certificate was issued for. 0 is the current CSR.
    withMockFallback(signed.answered, {}).apply((requestIndexByTier) => {
        for (const tier of SIGNED_TIERS.filter((candidate) => (requestIndexByTier[candidate] ?? 0) > 0))
            warn(
                `${nameProperty(`signed.${tier}`)} was issued for the previous CSR. Sign requests.${tier}, and replace ${nameProperty(`signed.${tier}`)} with the new certificate.`,
                component,
            );
    });
}
