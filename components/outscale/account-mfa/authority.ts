/**
 * Sets up AccountMfa's certificate authorities: either the user's own, or generations that the component creates. A
 * generation is a numbered authority; the previous one stays accepted during a rotation (docs/adr/0004).
 */
import * as pulumi from "@pulumi/pulumi";
import { PortcullisError, tryOrUndefined } from "../../../provider/shared/errors";
import { CertificateAuthority, type KeyFileArgs } from "../../../provider/pki/classes/certificate-authority";
import { keyMatchesCertificate } from "../../../provider/pki/x509/keys";
import { warn } from "../../shared/pulumi/warn";
import type { GivenAuthorityArgs, MadeAuthorityArgs } from "./args";
import { UNPROTECTED } from "./options";
import { withHints, type HintArgs } from "./hints";
import { toCertificatePem } from "../../../provider/pki/x509/file-formats";
import { nameArgument, quoteArgument, spellArgument } from "../../../provider/shared/text/naming";
import type { ComponentContext } from "../../shared/children/context";

/** An authority whose client certificates the account's API access rules accept. */
export interface AcceptedAuthority {
    /** The suffix of its resource names: the generation's number, or the user's label. */
    readonly label: string;
    readonly certificatePem: pulumi.Output<string>;
}

/** The authority that issues the clients' certificates. */
export interface Issuer {
    readonly certificatePem: pulumi.Output<string>;
    /** `privateKeyFile` takes precedence. Both are absent if the key is held elsewhere. */
    readonly privateKeyPem?: pulumi.Input<string | undefined>;
    readonly privateKeyFile?: KeyFileArgs;
}

export interface Authorities {
    /** Starts with the issuing authority. */
    readonly accepted: readonly AcceptedAuthority[];
    /** Absent in a component without `clients`. */
    readonly issuer?: Issuer;
}

/** Returns the numbers of the accepted generations, starting with the current one. */
export function listGenerations({ generation = 1, keepPrevious = true }: MadeAuthorityArgs): number[] {
    return keepPrevious && generation > 1 ? [generation, generation - 1] : [generation];
}

/** Changes to these arguments are ignored for the previous generation, which must stay as it is. */
const IDENTITY_ARGS = ["commonName", "organization", "keyAlgorithm"] as const;

export function createAuthorities(
    { name, parent }: ComponentContext,
    args: MadeAuthorityArgs | GivenAuthorityArgs,
    hints: HintArgs,
): Authorities {
    if ("certificates" in args) return useExistingAuthorities(args, parent);
    const { generation: _number, keepPrevious: _keep, privateKeyFile, commonName, ...subject } = args;
    // The default common name contains the project, stack and component names. Renaming one must not change it.
    const ignoredWhileIssuing = commonName === undefined ? ["commonName"] : [];
    const generations = listGenerations(args).map((generation, index) => {
        const label = String(generation);
        const isIssuing = index === 0;
        const keyFile = privateKeyFile && {
            ...privateKeyFile,
            path: pulumi.output(privateKeyFile.path).apply((path) => path.replaceAll("{generation}", label)),
        };
        const inputs = {
            ...subject,
            commonName: commonName ?? `${pulumi.getProject()} ${pulumi.getStack()} ${name} ${label}`,
            ...(keyFile && { privateKeyFile: keyFile }),
            permanent: true,
        };
        // Hints are hidden inputs that tell the provider about the parent component.
        const hintedInputs = withHints(inputs, { ...hints, part: label, isIssuing });
        const ignoreChanges = [...(isIssuing ? ignoredWhileIssuing : IDENTITY_ARGS)];
        const opts = { parent, ...UNPROTECTED, ignoreChanges };
        const authority = new CertificateAuthority(`${name}-authority-${label}`, hintedInputs, opts);
        const { certificatePem, privateKeyPem } = authority;
        return { label, certificatePem, key: keyFile ? { privateKeyFile: keyFile } : { privateKeyPem } };
    });
    const [current] = generations;
    if (current === undefined) throw new Error("a CA has no generation");
    const accepted = generations.map(({ label, certificatePem }) => ({ label, certificatePem }));
    return { accepted, issuer: { certificatePem: current.certificatePem, ...current.key } };
}

function useExistingAuthorities(args: GivenAuthorityArgs, parent: pulumi.Resource): Authorities {
    const accepted = Object.entries(args.certificates).map(([label, pem]) => ({
        label,
        certificatePem: pulumi.output(pem).apply(toCertificatePem),
    }));
    const issuer = findIssuer(accepted, args);
    const isIssuerAmbiguous = args.issuer === undefined && accepted.length > 1;
    if (isIssuerAmbiguous && args.privateKeyFile !== undefined) warn(AMBIGUOUS_ISSUER_WARNING, parent);
    // If the user named no issuer, the private key identifies it. A key file is not read here, hence the warning.
    const key = isIssuerAmbiguous && args.privateKeyFile === undefined ? args.privateKeyPem : undefined;
    return {
        accepted: [issuer, ...accepted.filter((authority) => authority !== issuer)],
        issuer: {
            certificatePem: key === undefined ? issuer.certificatePem : findCertificateForKey(key, accepted),
            ...(args.privateKeyPem === undefined ? {} : { privateKeyPem: args.privateKeyPem }),
            ...(args.privateKeyFile === undefined ? {} : { privateKeyFile: args.privateKeyFile }),
        },
    };
}

export function findIssuer<T extends { readonly label: string }>(
    accepted: readonly T[],
    args: GivenAuthorityArgs,
): T {
    const label = args.issuer ?? accepted[0]?.label;
    const issuer = accepted.find((authority) => authority.label === label);
    if (issuer === undefined) {
        throw new PortcullisError({
            code: "InvalidInput",
            property: "authority",
            problem: `${spellArgument("authority.certificates")} has no certificate ${label === undefined ? "at all" : `labelled "${label}"`}.`,
            remedy: `Give at least one certificate, and name one of them in ${nameArgument("authority.issuer")}.`,
        });
    }
    return issuer;
}

const AMBIGUOUS_ISSUER_WARNING =
    `AccountMfa: set ${quoteArgument("authority.issuer")} to the label of the certificate whose key is in ${quoteArgument("authority.privateKeyFile")}. ` +
    "Otherwise the first certificate is tried, and their order depends on the program's language.";

/** Returns the certificate that matches the key. Falls back to the first, so that issuing reports the mismatch. */
function findCertificateForKey(
    key: pulumi.Input<string>,
    accepted: readonly AcceptedAuthority[],
): pulumi.Output<string> {
    const matches = (privateKeyPem: string, pem: string) =>
        tryOrUndefined(() => keyMatchesCertificate(privateKeyPem, pem));
    const pems = pulumi.output(accepted.map(({ certificatePem }) => certificatePem));
    // The result is a public certificate, so it must not inherit the key's secrecy.
    const inputs = pulumi.all([pulumi.unsecret(pulumi.output(key)), pems]);
    return inputs.apply(([keyPem, list]) => list.find((pem) => matches(keyPem, pem)) ?? list[0] ?? "");
}
