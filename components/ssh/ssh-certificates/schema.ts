/** Defines the defaults and limits of SshCertificates' arguments. */
import { z } from "zod";
import { parseDuration } from "../../../provider/shared/duration";
import { collectFailures } from "../../../provider/shared/invalid-args";
import { isRange } from "../../../provider/shared/ranges";
import { isMountPath } from "../../../provider/vault/client/mount-path";
import { AUTHORITY_NAME_PATTERN } from "../../../workloads/ssh/certificates/authority-name";
import { signingRulesSchema } from "../../../workloads/ssh/certificates/grant";
import { buildTrustedAuthoritiesDocument } from "../../../workloads/ssh/scripts/document";
import { protectField, durationBetween, textField } from "../../shared/arguments/fields";
import { ifKnown, isGiven, knownEntries, refuseIf, rule } from "../../shared/arguments/rules";
import { limitList, schemaFor } from "../../shared/arguments/schema";
import { checkVpc, createNameRule, createWorkerFields, rolesField } from "../worker-arguments";
import type { SshCertificatesArgs, SshVaultArgs } from "./args";
import { nameArgument } from "../../../provider/shared/text/naming";
import { listNetworks } from "./networks";

/** In bytes: Lambda's limit for environment variables, and the least that each authority adds to those variables. */
const [MAX_ENVIRONMENT_SIZE, AUTHORITY_SIZE] = [4_096, 275];
const SIGNER = signingRulesSchema.shape;

/** A text that the signer takes. */
const signedText = (schema: z.ZodType, remedy: string): z.ZodString =>
    textField((text) => schema.safeParse(text).success, `Invalid value for certificates. ${remedy}`);

const authorityField = textField(
    AUTHORITY_NAME_PATTERN,
    "Invalid CA name. Use at most 20 letters, digits, hyphens and underscores.",
);
const extensionField = signedText(
    SIGNER.extensions.element,
    'Use the names that OpenSSH uses: "permit-pty", "permit-port-forwarding", "permit-agent-forwarding".',
);
const networkField = textField(
    (text) => isRange(text) && SIGNER.sourceAddresses.safeParse(listNetworks([text])).success,
    'Invalid value for certificates. Use an address or a network, for example "10.0.0.0/8".',
);

export const createCertificatesSchema = (name: string) =>
    schemaFor<SshCertificatesArgs>()
        .fields({
            authorities: z.array(authorityField).min(1, 'Add a CA name, for example ["2026"].'),
            vault: schemaFor<SshVaultArgs>().fields({
                mounts: textField(
                    isMountPath,
                    'Use a path of letters, digits, hyphens and underscores, without a slash at either end, for example "ssh-cluster".',
                ),
            }),
            principals: z
                .array(signedText(SIGNER.principals.element, 'Use a user name, for example "ec2-user".'))
                .min(1, 'List the users on the workers, for example ["ec2-user"].')
                .max(32, "Use at most 32 user names."),
            validity: durationBetween(
                "1m",
                "12h",
                'The validity must allow for clock skew, but stay short because certificates cannot be revoked. Use a duration from "1m" to "12h".',
            ).default("5m"),
            extensions: z.array(extensionField).default(["permit-pty"]),
            command: signedText(
                SIGNER.command,
                'Use one line of at most 1,000 characters, for example "/usr/local/bin/backup".',
            ),
            sourceAddresses: limitList(networkField).default([]),
            ...createWorkerFields("trust the new CA"),
            callers: rolesField,
            protect: protectField,
        })
        .check(
            createNameRule(name, 32),
            refuseIf(
                ({ authorities }) => authorities.length > 2 || new Set(authorities).size < authorities.length,
                "authorities",
                "At most two distinct CAs are allowed: the current one and its replacement. Remove the oldest first.",
            ),
            refuseIf(
                ({ principals: [user = ""] }) =>
                    collectFailures(() => buildTrustedAuthoritiesDocument({ user, marker: "any" })).length >
                    0,
                "principals[0]",
                'The first principal must be a user on every worker. Use a name of at most 32 characters that starts with a letter and has no "@".',
            ),
            rule((args, refuse) => {
                // With Vault there are no test logins, so the workers need not be reachable.
                checkVpc(refuse, args.vpc, !isGiven(args, "vault") && args.address === "private");
            }),
            refuseIf((args) => args.sourceAddresses.length > 32, "sourceAddresses", "Use at most 32 CIDRs."),
            refuseIf(
                (args) => {
                    const listKnown = (key: "principals" | "sourceAddresses"): string[] =>
                        knownEntries(ifKnown(args, key)).map(([, item]) => item);
                    const rules = JSON.stringify({
                        principals: listKnown("principals"),
                        validitySeconds: parseDuration(args.validity) / 1_000,
                        extensions: args.extensions,
                        command: ifKnown(args, "command"),
                        sourceAddresses: listNetworks(listKnown("sourceAddresses")),
                    });
                    const size = Buffer.byteLength(rules) + args.authorities.length * AUTHORITY_SIZE;
                    return !isGiven(args, "vault") && size > MAX_ENVIRONMENT_SIZE;
                },
                "principals",
                `${nameArgument("principals")}, ${nameArgument("command")}, ${nameArgument("sourceAddresses")} and ${nameArgument("authorities")} together exceed the 4 KB that Lambda allows for the signer's settings. Shorten one of these arguments, or split the principals between two components.`,
            ),
        );
