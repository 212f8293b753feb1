/** Defines the limits of OfflineAuthority's arguments. Those of its requests are CertificateRequest's own. */
import { z } from "zod";
import { findExhaustedAuthority } from "../../../provider/pki/chains/rules";
import { formatCertificate, parseBundle } from "../../../provider/pki/x509/issuance";
import { UNKNOWN } from "../../../provider/engine/resource";
import { normaliseListFolder } from "../../../provider/pki/offline/list-address";
import { parseRevocationList } from "../../../provider/pki/x509/revocation-list";
import { regionField } from "../../shared/arguments/aws-fields";
import { parsedText, textField } from "../../shared/arguments/fields";
import { ifKnown, isGiven, refuseIf, rule, type Refuse } from "../../shared/arguments/rules";
import { schemaFor } from "../../shared/arguments/schema";
import { deriveIntermediateName } from "./hierarchy";
import { parseRoots } from "./trust/declared-trust";
import { certificateRequest } from "../../../provider/pki/certificate-request";
import { checkSignedCertificates, type SignedCheckResult } from "../../../provider/pki/offline/check-signed";
import { assertNoPrivateKey } from "../../../provider/pki/x509/pem";
import { normaliseRequest } from "../../../provider/pki/x509/request";
import { findChildFailures } from "../../shared/arguments/child-checks";
import type { OfflineAuthorityArgs, RevocationArgs, SignedArgs } from "./args";
import { SIGNED_TIERS } from "./signing-steps";
import { nameProperty, quoteArgument, spellArgument } from "../../../provider/shared/text/naming";

const revocationSchema = schemaFor<RevocationArgs>()
    .fields({
        url: parsedText((url) => normaliseListFolder(url, "url")),
        lists: z.record(
            z.string(),
            parsedText((content) => parseRevocationList(content, "lists")),
        ),
        region: regionField,
        bucketName: textField(
            /^(?!.*\.\.)[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/,
            "Invalid name. Use 3 to 63 lower-case letters, digits, dots and hyphens.",
        ),
    })
    .check(
        refuseIf(
            (args) =>
                isGiven(args, "vpcEndpointIds") &&
                (!isGiven(args, "bucketName") || args.vpcEndpointIds?.length === 0),
            "vpcEndpointIds",
            `This argument needs ${quoteArgument("bucketName")}, and at least one endpoint. Add those, or leave it out.`,
        ),
        refuseIf(
            (args) => isGiven(args, "region") && !isGiven(args, "bucketName"),
            "region",
            `This argument needs ${quoteArgument("bucketName")}. Add that, or leave it out.`,
        ),
        rule(({ url, bucketName }, refuse) => {
            const { hostname } = new URL(normaliseListFolder(url));
            const isOnS3 = /(?:^|\.)s3[.-].*amazonaws\./.test(hostname);
            if (bucketName !== undefined && isOnS3 && !hostname.startsWith(`${bucketName}.s3.`))
                refuse(
                    "url",
                    `The URL is not the address of ${quoteArgument("bucketName")}. Use "http://${bucketName}.s3.<region>.amazonaws.com".`,
                );
        }),
    );

const argsSchema = schemaFor<OfflineAuthorityArgs>().fields({
    revocation: revocationSchema,
    trustedRoots: z.array(parsedText(parseRoots)),
});
type Values = z.output<typeof argsSchema>;

export function createAuthoritySchema(name: string): typeof argsSchema {
    const offlineRule = (check: (args: Values, refuse: Refuse) => void) =>
        rule<Values>((args, refuse) => {
            if (ifKnown(args, "mode") !== "development") check(args, refuse);
        });
    return argsSchema.check(
        rule(checkDevelopment),
        offlineRule(({ intermediate }, refuse) => {
            const hasRequest = isGiven(intermediate, "request");
            const problem = hasRequest
                ? `${spellArgument("privateKeyFile")} and request cannot be combined.`
                : "The intermediate's key is missing.";
            if (hasRequest === isGiven(intermediate, "privateKeyFile"))
                refuse(
                    "intermediate",
                    `${problem} Give either ${spellArgument("privateKeyFile")}, for a key in an encrypted file, or request, a CSR for a key that is elsewhere.`,
                );
        }),
        offlineRule((args, refuse) => {
            const { request } = args.intermediate;
            if (request === undefined) {
                checkRequest(args, refuse, "intermediate", deriveIntermediateName(name));
                return;
            }
            assertNoPrivateKey(request, "intermediate.request");
            normaliseRequest(request, "intermediate.request");
        }),
        offlineRule((args, refuse) => {
            checkRequest(args, refuse, "server", ifKnown(ifKnown(args.server, "dnsNames"), 0));
        }),
        // A private key must not reach the engine. SignedCertificates reports all else, once it has the requests.
        offlineRule(({ signed = {} }, refuse) => {
            const { certificates, problems } = checkSignedArgs(signed);
            if (SIGNED_TIERS.some((tier) => signed[tier] !== undefined && certificates[tier] === undefined))
                for (const { property, problem, remedy } of problems)
                    refuse(property, `${problem} ${remedy}`);
        }),
    );
}

/** Parses the certificates in `signed`, one per tier of the CA hierarchy, and checks them against each other. */
export function checkSignedArgs(signed: SignedArgs): SignedCheckResult {
    const texts = SIGNED_TIERS.flatMap((tier) => {
        const pem = signed[tier];
        return pem === undefined ? [] : [{ tier, property: nameProperty(`signed.${tier}`), pem }];
    });
    return checkSignedCertificates(texts, new Date());
}

/** Says why the intermediate cannot sign a CA, if so. The certificates are normalised PEM. */
export function explainExhaustedPath({ intermediate = "", root = "" }: SignedArgs): string | undefined {
    const chain = parseBundle(intermediate + root).map((certificate) => ({ certificate }));
    const exhausted = findExhaustedAuthority(chain);
    return (
        exhausted &&
        `The path length of ${formatCertificate(exhausted.certificate)} does not let the intermediate sign VaultPki's issuing CA. Ask for an intermediate with path length 1, from a CA whose own is at least 2.`
    );
}

function checkRequest(
    args: Values,
    refuse: Refuse,
    tier: "intermediate" | "server",
    defaultName: string | undefined,
): void {
    const subject = { organization: ifKnown(args, "organization"), country: ifKnown(args, "country") };
    const changes = {
        ...subject,
        tier,
        commonName: ifKnown(args[tier], "commonName") ?? defaultName ?? UNKNOWN,
    };
    for (const { property, reason } of findChildFailures(certificateRequest, args[tier], changes))
        refuse(property in subject ? property : `${tier}.${property}`, reason);
}

function checkDevelopment(args: Values, refuse: Refuse): void {
    if (args.mode !== "development") return;
    const listGiven = <Value extends object>(prefix: string, value: Value, keys: (keyof Value & string)[]) =>
        keys.filter((key) => isGiven(value, key) && ifKnown(value, key) !== false).map((key) => prefix + key);
    const ignored = [
        ...listGiven("", args, [
            "signed",
            "revocation",
            "trustedRoots",
            "allowOutage",
            "keepSigned",
            "inUse",
        ]),
        ...listGiven("intermediate.", args.intermediate, [
            "request",
            "privateKeyFile",
            "permittedIpRanges",
            "keyAlgorithm",
            "generation",
        ]),
        ...listGiven("server.", args.server, ["keyAlgorithm", "generation"]),
    ];
    if (ignored[0] !== undefined)
        refuse(
            ignored[0],
            `Development mode creates all keys and certificates itself, and would ignore ${ignored.join(", ")}. Remove these arguments, or set mode: "offline".`,
        );
}
