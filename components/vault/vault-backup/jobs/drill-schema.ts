/** Defines the defaults and limits of VaultBackup's `drill` argument, which schedules test restores. */
import { z } from "zod";
import { isRange, parseRange } from "../../../../provider/shared/ranges";
import { imageField } from "../../../kubernetes/api/fields";
import { checkedText, textField } from "../../../shared/arguments/fields";
import { isGiven, refuseIf, rule } from "../../../shared/arguments/rules";
import { schemaFor } from "../../../shared/arguments/schema";
import { S3_URL_HINT, S3_URL_PATTERN } from "../../s3-downloads";
import type { DrillArgs, DrillSealArgs, DrillSealPluginArgs } from "../args";
import { scheduleField, timeoutField } from "../schedules";
import { drillAuthSchema } from "./auth-schema";
import { findSealPluginProblem } from "./drill-server";
import { parseMebibytes } from "./resources";
import { spellArgument } from "../../../../provider/shared/text/naming";

const KMS_KEY_ARN = /^arn:aws[a-z-]*:kms:([a-z]{2,4}(?:-[a-z]+)+-[0-9]{1,2}):[0-9]{12}:key\/[A-Za-z0-9-]+$/;

/** Returns the region in a KMS key's ARN, or "" if the text is not such an ARN. */
export function parseKmsKeyRegion(kmsKeyArn: string): string {
    return KMS_KEY_ARN.exec(kmsKeyArn)?.[1] ?? "";
}

function sizeField(minMebibytes: number, defaultSize: string) {
    const reason = `Give a whole number of Mi or Gi, at least ${minMebibytes}Mi, for example "${defaultSize}".`;
    return textField((size) => parseMebibytes(size) >= minMebibytes, reason).default(defaultSize);
}

const networkField = checkedText((cidr) =>
    isCanonicalCidr(cidr)
        ? undefined
        : `Invalid network ${JSON.stringify(cidr)}. Use the form "10.0.0.0/16", with the network's first address before the slash.`,
);

const sealPluginSchema = schemaFor<DrillSealPluginArgs>()
    .fields({
        path: textField(
            /^(\/[\w.+-]+)+$/,
            `Give an absolute path in ${spellArgument("drill.image")}, of letters, digits and . _ + -`,
        ),
        url: textField(
            (url) => isHttpsOn443(url) || S3_URL_PATTERN.test(url),
            `Give ${S3_URL_HINT}, or an https:// address without a port or credentials: the drill's NetworkPolicy only allows port 443.`,
        ),
        sha256: textField(
            /^[0-9a-f]{64}$/i,
            "Give the SHA-256 of the plugin's binary: 64 hexadecimal digits.",
        ),
    })
    .check(
        refuseIf(
            (plugin) => isGiven(plugin, "path") === isGiven(plugin, "url"),
            "",
            "Give either path or url.",
        ),
    );

export const drillSchema = schemaFor<DrillArgs>()
    .fields({
        schedule: scheduleField.default("37 2 * * sun"),
        timeout: timeoutField("3h"),
        memory: sizeField(512, "1Gi"),
        storage: sizeField(1_024, "8Gi"),
        egressCidrs: z
            .array(networkField)
            .min(
                1,
                "Must not be empty: the job could not reach any snapshot. Leave it out, or give networks.",
            ),
        isolated: z.boolean().default(false),
        sealPlugin: sealPluginSchema,
        image: imageField,
        auth: drillAuthSchema,
        seal: schemaFor<DrillSealArgs>().fields({
            kmsKeyArn: textField(
                KMS_KEY_ARN,
                'Not the ARN of a KMS key. Use the full form "arn:aws:kms:eu-west-3:123456789012:key/…", with the key that unseals the cluster, not the one that encrypts the snapshots.',
            ),
        }),
    })
    .check(
        refuseIf(
            (drill) => drill.isolated && !isGiven(drill, "egressCidrs"),
            "isolated",
            `The drill's NetworkPolicy allows HTTPS to every address, so the restored server could still revoke leases at clouds. Set ${spellArgument("egressCidrs")} to the networks of the S3, STS and KMS endpoints, or to ["0.0.0.0/0"] if something else restricts the drill to those.`,
        ),
        rule((drill, refuse) => {
            const problem = findSealPluginProblem(drill.image, isGiven(drill, "sealPlugin"));
            if (problem !== undefined) refuse("sealPlugin", problem);
        }),
    );

/** A port other than 443, or credentials, would appear in `href`. */
function isHttpsOn443(text: string): boolean {
    const url = URL.parse(text);
    return url?.href.startsWith(`https://${url.hostname}/`) === true;
}

/** Checks that Kubernetes accepts the CIDR: it has a prefix length, no host bits, and is not IPv4-mapped IPv6. */
function isCanonicalCidr(cidr: string): boolean {
    if (!cidr.includes("/") || !isRange(cidr)) return false;
    const { family, first } = parseRange(cidr);
    const address = cidr.slice(0, cidr.indexOf("/"));
    // `parseRange` reports an IPv4-mapped address as family 4, although it contains ":". There are no host bits if
    // the address is the first of its range.
    return (family === 6) === address.includes(":") && parseRange(address).first === first;
}
