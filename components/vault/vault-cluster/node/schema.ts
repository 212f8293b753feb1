/** Defines the formats of a node's settings. They go into files and units, so none allows a quote or a line break. */
import { PortcullisError } from "../../../../provider/shared/errors";
import { kmsKeyArnField, regionField } from "../../../shared/arguments/aws-fields";
import { textField } from "../../../shared/arguments/fields";
import { joinPath } from "../../../shared/arguments/positions";
import { refuseAll, rule } from "../../../shared/arguments/rules";
import { schemaFor } from "../../../shared/arguments/schema";
import { S3_URL_HINT, S3_URL_PATTERN } from "../../s3-downloads";
import { UNSUPPORTED_ARCHIVE, validateServerRelease } from "../upgrade/server-versions";
import { validateDownloadKind } from "./download-names";
import type { NodeSettings, SealPlugin } from "./settings";
import { quoteArgument, spellArgument } from "../../../../provider/shared/text/naming";

/** The value is never quoted, because a URL may contain a password. */
const settingField = (pattern: RegExp, hint: string) =>
    textField(pattern, `Invalid value for the nodes' configuration. Use ${hint}.`);
const digestField = (file: string) =>
    settingField(/^[0-9a-f]{64}$/, `the SHA-256 of ${file}: 64 hexadecimal digits in lower case`);

const HTTPS_URL_PATTERN = /^https:\/\/[A-Za-z0-9.-]+(:\d+)?\/[A-Za-z0-9._~/%+-]+$/;
const pathField = settingField(/^(\/[A-Za-z0-9._-]+)+$/, "an absolute path without spaces");
const urlField = settingField(
    new RegExp(`${HTTPS_URL_PATTERN.source}|${S3_URL_PATTERN.source}`),
    `an https:// address, without user, query or fragment, or ${S3_URL_HINT}`,
);

/** The settings that are arguments. */
export const nodeFields = {
    clusterName: settingField(
        /^[A-Za-z0-9](?:[A-Za-z0-9-]{0,61}[A-Za-z0-9])?$/,
        "1 to 63 letters, digits and hyphens, with a letter or digit at each end",
    ),
    serverName: settingField(
        /^(?=.{1,253}$)[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?(\.[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?)+$/,
        'a DNS name in lower case, without scheme and port, for example "vault.priv.example.org"',
    ),
    binary: schemaFor<NodeSettings["binary"]>().fields({
        path: pathField,
        version: settingField(/^\d+\.\d+\.\d+$/, 'the version of the binary, for example "2.7.2"'),
        url: urlField,
        sha256: digestField(`the file at ${spellArgument("binary.url")}`),
        sealPlugin: schemaFor<SealPlugin>().fields({
            path: pathField,
            url: urlField,
            sha256: digestField("the plugin's binary"),
        }),
    }),
};

/** The program's digest and actual version can only be checked by a booting node. */
export const binaryRule = rule<Pick<NodeSettings, "product" | "binary">>((args, refuse) => {
    if ("url" in args.binary && UNSUPPORTED_ARCHIVE.test(args.binary.url)) {
        refuse(
            "binary.url",
            "Nodes can only unpack .zip, .tar.gz and .tgz. Use one of these formats, or the uncompressed executable.",
        );
        return;
    }
    refuseAll(refuse, validateDownloadKind(args.product, args.binary));
    refuseAll(refuse, validateServerRelease(args.product, args.binary));
});

const settingsSchema = schemaFor<NodeSettings>().fields({
    ...nodeFields,
    lifecycleHook: settingField(
        /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/,
        "at most 63 letters, digits, dots, hyphens and underscores, starting with a letter or digit",
    ),
    region: regionField,
    kmsKeyArn: kmsKeyArnField,
    tlsSecretArn: settingField(
        /^arn:aws[a-z-]*:secretsmanager:[a-z0-9-]+:\d{12}:secret:[A-Za-z0-9/_+=.@-]+$/,
        `the ARN in the resource's ${quoteArgument("arn")} output`,
    ),
});

/** @throws PortcullisError `InvalidInput` that names the first invalid setting, including those that AWS supplies */
export function assertValidSettings(settings: NodeSettings): void {
    const [issue] = settingsSchema.safeParse(settings).error?.issues ?? [];
    if (issue === undefined) return;
    const rest = issue.code === "custom" ? String(issue.params?.property ?? "") : "";
    const property = joinPath(issue.path.join("."), rest);
    throw new PortcullisError({
        code: "InvalidInput",
        property,
        problem: `A node cannot be configured with this ${spellArgument(property)}.`,
        remedy: issue.message,
    });
}
