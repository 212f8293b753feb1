/** Validates a Vault cluster's administrators, matches client certificates to them, and prevents a lock-out. */
import { z } from "zod";
import { isSameJson } from "../../engine/changes";
import { invalidInput, PortcullisError } from "../../shared/errors";
import { readBundle, tryReadBundle, readSingleCertificate } from "../../pki/x509/file-formats";
import { pemSchema } from "../../pki/fields";
import { parseCertificate, type ParsedCertificate, PURPOSE } from "../../pki/x509/parsed-certificate";
import { joinNames } from "../../shared/text/join-names";
import { locatePage } from "../../shared/manual";
import { chooseWording, quoteArgument } from "../../shared/text/naming";
import { ADMINISTRATOR_POLICY, TOKEN_SECONDS } from "./policies";
import { isSameCertificate } from "../../pki/x509/issuance";
import { validatePath, validateChain, describeFault } from "../../pki/chains/validate";
import { VAULT_ROLE, VAULT_SIGN_IN } from "../../pki/chains/profiles";

export const ROLE_PREFIX = "administrator-";

/** An administrator is either one client certificate, or a CA plus the common names accepted from that CA. */
export interface Administrator {
    readonly name: string;
    readonly certificatePem?: string | undefined;
    readonly authorityPem?: string | undefined;
    readonly commonNames?: readonly string[] | undefined;
}

const caCertificateSchema = pemSchema("CA certificate", normaliseAuthority);

/** One authority or several. */
export const caCertificatesSchema = pemSchema("CA certificate", (pem) =>
    [...new Set(readBundle(pem))].map(normaliseAuthority).join(""),
);

function normaliseAuthority(pem: string): string {
    const normalised = readSingleCertificate(pem);
    if (parseCertificate(normalised).basicConstraints?.ca === true) return normalised;
    throw invalidInput(
        undefined,
        "Not a CA certificate: its basicConstraints lack CA:TRUE.",
        `Use the certificate of the issuing CA, or set this certificate in ${quoteArgument("certificatePem")}.`,
    );
}

const clientCertificateSchema = pemSchema("client certificate", (pem) => {
    const normalised = readSingleCertificate(pem);
    const { basicConstraints, extendedKeyUsage } = parseCertificate(normalised);
    if (basicConstraints?.ca === true) {
        throw invalidInput(
            undefined,
            "This is a CA certificate: everyone with a certificate from it would be an administrator.",
            `Issue a certificate for this administrator, with basicConstraints CA:FALSE and extendedKeyUsage clientAuth. If this CA issues certificates for administrators, set it in ${quoteArgument("authorityPem")}, with ${quoteArgument("commonNames")}.`,
        );
    }
    if (extendedKeyUsage?.includes(PURPOSE.clientAuth) === true) return normalised;
    throw invalidInput(
        undefined,
        "Not a client certificate: its extendedKeyUsage lacks clientAuth.",
        "Issue one with basicConstraints CA:FALSE and extendedKeyUsage clientAuth.",
    );
});

const COMMON_NAME_ERROR =
    "Use the full common name in the certificate: 1 to 64 characters, without an asterisk.";
const commonNameSchema = z.string().regex(/^[^*\p{Cc}]{1,64}$/u, { error: COMMON_NAME_ERROR });

export const administratorSchema = z
    .strictObject({
        name: z.string().regex(/^[A-Za-z0-9][A-Za-z0-9_-]{0,62}$/, {
            error: "Use at most 63 letters, digits, - and _, starting with a letter or digit.",
        }),
        certificatePem: clientCertificateSchema.optional(),
        authorityPem: caCertificateSchema.optional(),
        commonNames: z.array(commonNameSchema).min(1, { error: "Give at least one name." }).optional(),
    })
    .superRefine(({ certificatePem, authorityPem, commonNames }, context) => {
        const message =
            (certificatePem === undefined) === (authorityPem === undefined)
                ? `Give exactly one of ${quoteArgument("certificatePem")} and ${quoteArgument("authorityPem")}.`
                : (authorityPem === undefined) !== (commonNames === undefined)
                  ? `${quoteArgument("authorityPem")} and ${quoteArgument("commonNames")} must be set together: without names, everyone with a certificate from the CA would be an administrator.`
                  : undefined;
        if (message !== undefined) context.addIssue({ code: "custom", message });
    });

/** Returns the name of the administrator's role in the `cert` auth method, which stores names in lower case. */
export function getRoleName({ name }: Pick<Administrator, "name">): string {
    return `${ROLE_PREFIX}${name.toLowerCase()}`;
}

/** Builds the administrator's role for the `cert` auth method, in the form in which Vault also returns the role. */
export function buildAdministratorRole(administrator: Administrator): Readonly<Record<string, unknown>> {
    return {
        certificate: administrator.certificatePem ?? administrator.authorityPem ?? "",
        allowed_common_names: [...(administrator.commonNames ?? [])],
        display_name: administrator.name,
        token_policies: [ADMINISTRATOR_POLICY],
        token_ttl: TOKEN_SECONDS.administrator,
        token_max_ttl: TOKEN_SECONDS.administratorMax,
        token_type: "service",
    };
}

/**
 * Predicts the result of a login. Returns the first administrator that the client certificate matches, or the reason
 * why it matches none.
 * @param chainPem the client's certificate, followed by its intermediates
 */
export function matchAdministrator(
    administrators: readonly Administrator[],
    chainPem: string,
    now: Date,
): Administrator | { readonly refusal: string } {
    const [leaf, ...presented] = tryReadBundle(chainPem).map((pem) => parseCertificate(pem));
    if (leaf === undefined) return { refusal: "it contains no certificate" };
    const [ownFault] = validatePath([leaf], VAULT_SIGN_IN, { now, isAnchored: true }).problems;
    if (ownFault !== undefined) return { refusal: toClause(ownFault.problem) };
    let refusal: string | undefined;
    for (const administrator of administrators.filter((admin) => isNamedBy(admin, leaf))) {
        const trusted = parseCredential(administrator);
        const verdict = validateChain(leaf, { presented, trusted: [trusted] }, VAULT_SIGN_IN, now);
        if (verdict === undefined) continue;
        const [fault] = verdict.problems;
        if (fault === undefined) return administrator;
        refusal ??=
            fault.certificate === trusted
                ? `the CA of administrator "${administrator.name}" cannot be used: ${toClause(fault.problem)}`
                : `in its chain, ${toClause(describeFault(fault))}`;
    }
    return { refusal: refusal ?? `it matches none of ${quoteArgument("administrators")}` };
}

/**
 * Returns why nobody can sign in with the administrator's certificate or CA, or undefined if someone can.
 * @param now if omitted, dates are not checked
 */
export function findSignInProblem(administrator: Administrator, now?: Date): string | undefined {
    const options = { now, hasLeaf: administrator.certificatePem !== undefined, isAnchored: true };
    const [fault] = validatePath([parseCredential(administrator)], VAULT_SIGN_IN, options).problems;
    return fault && toClause(fault.problem);
}

export function canWriteRole(administrator: Administrator): boolean {
    return (
        validatePath([parseCredential(administrator)], VAULT_ROLE, { hasLeaf: false }).problems.length === 0
    );
}

function toClause(sentence: string): string {
    return sentence.replace(/^(?:It|An)/, (word) => word.toLowerCase()).replace(/\.$/, "");
}

const EXPIRED_STEP = `Replace it, and deploy as another administrator, or see "Nobody can sign in" in ${locatePage("docs/emergency/locked-out.md")}.`;
const EXPIRY_WARNING_MS = 30 * 86_400_000;

/** Builds the preview warning about administrator certificates that expire soon, have expired or cannot work. */
export function buildExpiryWarning(administrators: readonly Administrator[], now: Date): string | undefined {
    const lines = administrators.flatMap((administrator) => {
        const problem = findSignInProblem(administrator);
        if (problem !== undefined)
            return [
                `  "${administrator.name}": nobody can sign in with it: ${problem}. Replace or remove it.`,
            ];
        const { notAfter } = parseCredential(administrator);
        if (notAfter.getTime() - now.getTime() > EXPIRY_WARNING_MS) return [];
        const day = notAfter.toISOString().slice(0, 10);
        const step = formatHandover(administrator, administrators) ?? (notAfter > now ? "" : EXPIRED_STEP);
        return [
            `  "${administrator.name}": ${notAfter > now ? "expires" : "expired"} on ${day}${step && `. ${step}`}`,
        ];
    });
    if (lines.length === 0) return undefined;
    return [
        `Administrator certificates that must be renewed. Declare each new one ${chooseWording("in addition to the old one, as <name>-next", `in a file ${NEXT_FILE}`)}, and run \`pulumi up\` while the old one still works:`,
        ...lines,
    ].join("\n");
}

function isNamedBy({ certificatePem, commonNames = [] }: Administrator, leaf: ParsedCertificate): boolean {
    if (certificatePem !== undefined) return isSameCertificate(parseCertificate(certificatePem), leaf);
    // A certificate that is matched through its CA must have exactly one common name.
    const [name, secondName] = leaf.commonNames;
    return name !== undefined && secondName === undefined && commonNames.includes(name);
}

/**
 * Returns the administrators whose roles this deployment deletes. Removing or changing an administrator is only safe if
 * someone can still sign in: either `currentAdmin`, or an unchanged administrator with a valid certificate or CA.
 * @param currentAdmin the declared administrator that the configured client certificate matches, if any
 * @throws PortcullisError `Lockout` if the change is not safe
 */
export function findAdministratorsToRemove(
    previous: readonly Administrator[],
    declared: readonly Administrator[],
    currentAdmin: Administrator | undefined,
    now: Date,
): readonly Administrator[] {
    const changed = findChangedOrRemoved(previous, declared);
    const unchanged = previous.filter((admin) => !changed.includes(admin));
    const hasValidUnchanged = unchanged.some((admin) => findSignInProblem(admin, now) === undefined);
    if (changed.length > 0 && currentAdmin === undefined && !hasValidUnchanged)
        throw administratorLockoutError(changed, unchanged, now);
    return findRemoved(previous, declared);
}

/** Returns the administrators of the previous deployment whose roles are no longer declared. */
export function findRemoved(
    previous: readonly Administrator[],
    declared: readonly Administrator[],
): readonly Administrator[] {
    const roles = declared.map(getRoleName);
    return previous.filter((admin) => !roles.includes(getRoleName(admin)));
}

/** Returns the administrators of the previous deployment that are now removed or changed. */
export function findChangedOrRemoved(
    previous: readonly Administrator[],
    declared: readonly Administrator[],
): readonly Administrator[] {
    return previous.filter((old) => !declared.some((admin) => isSameJson(old, admin)));
}

/**
 * Builds the error for a change that would leave no administrator able to sign in.
 * @param unchanged the administrators that the change keeps, none of whom has a valid certificate at `now`
 */
export function administratorLockoutError(
    changed: readonly Administrator[],
    unchanged: readonly Administrator[],
    now: Date,
): PortcullisError {
    const names = changed.map(({ name }) => `"${name}"`).join(", ");
    const expiryProblems = unchanged.map(
        (admin) =>
            `; the certificate of "${admin.name}" cannot be used: ${findSignInProblem(admin, now) ?? ""}`,
    );
    return new PortcullisError({
        code: "Lockout",
        property: "administrators",
        problem: `Refused to remove or change the administrators ${names}: none of the declared administrators is known to be able to sign in${expiryProblems.join("")}.`,
        remedy: "Set VAULT_CLIENT_CERT and VAULT_CLIENT_KEY to the certificate and key of an administrator that this change keeps, or keep the old administrator until the new one has signed in. All administrators are unchanged.",
    });
}

/** The administrator `<name>-next` holds the next certificate of `<name>`, and counts as `<name>` in `protect`. */
export const NEXT_SUFFIX = "-next";
/** Where a ProductionVault looks for that certificate. */
export const NEXT_FILE = `beside its ${quoteArgument("certificateFile")}, with ${NEXT_SUFFIX} before the extension`;

/** Returns the step that retires an administrator's credential, or undefined if it has no successor. */
export function formatHandover(
    administrator: Administrator,
    all: readonly Administrator[],
): string | undefined {
    const { name } = administrator;
    const successor = all.find((other) => other.name === getPartnerName(name));
    if (successor === undefined || findSignInProblem(successor) !== undefined) return undefined;
    const gainMs =
        parseCredential(successor).notAfter.getTime() - parseCredential(administrator).notAfter.getTime();
    const isNext = name.endsWith(NEXT_SUFFIX);
    if (gainMs < 0 || (gainMs === 0 && isNext)) return undefined;
    const delivery =
        successor.commonNames === undefined
            ? `Have the administrator sign in with the certificate of "${successor.name}"`
            : `Have ${joinNames(successor.commonNames)} sign in with certificates from the CA of "${successor.name}"`;
    // The plain name stays, because clients such as the Vault provider name its role.
    const edit = isNext
        ? chooseWording(
              `remove "${name}" from ${quoteArgument("administrators")}`,
              `delete the file or the entry that declares "${name}"`,
          )
        : chooseWording(
              `remove "${name}" from ${quoteArgument("administrators")}, rename "${successor.name}" to "${name}"`,
              `move the file with ${NEXT_SUFFIX} in its name over the ${quoteArgument("certificateFile")} of "${name}" (if the program declares "${successor.name}", merge that entry into "${name}")`,
          );
    return `${delivery}. If Pulumi uses the old certificate, switch it too. Then ${edit}, and run \`pulumi up\`. Until then, the old certificate still works.`;
}

/** `protect` refuses to lose an administrator, unless the successor has this name. */
export function getPartnerName(name: string): string {
    return name.endsWith(NEXT_SUFFIX) ? name.slice(0, -NEXT_SUFFIX.length) : name + NEXT_SUFFIX;
}

export function parseCredential({ certificatePem, authorityPem }: Administrator): ParsedCertificate {
    return parseCertificate(certificatePem ?? authorityPem ?? "");
}
