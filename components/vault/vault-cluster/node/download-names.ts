/** Finds downloads whose addresses show that no node could use them. A node would only fail at its boot. */
import type { CheckFailure } from "../../../../provider/engine/resource";
import { toS3Url } from "../../s3-downloads";
import type { NodeSettings } from "./settings";
import { nameArgument, spellArgument } from "../../../../provider/shared/text/naming";

type Binary = NodeSettings["binary"];

const [ARM, INTEL] = [/arm64|aarch64/i, /amd64|x86_64/i];

function listDownloads(binary: Binary): readonly { property: string; url: string }[] {
    return Object.entries({ "binary.url": binary, "binary.sealPlugin.url": binary.sealPlugin }).flatMap(
        ([property, file]) => (file !== undefined && "url" in file ? [{ property, url: file.url }] : []),
    );
}

/** @param findProblem returns what is wrong with a file's name, or false */
function checkNames(binary: Binary, findProblem: (name: string) => string | false): readonly CheckFailure[] {
    return listDownloads(binary).flatMap(({ property, url }) => {
        const reason = findProblem(url.replace(/^.*\//, ""));
        return reason === false ? [] : [{ property, reason }];
    });
}

export function listDownloadWarnings(binary: Binary): readonly string[] {
    return listDownloads(binary).flatMap(({ property, url }) => {
        const s3Url = toS3Url(url);
        if (s3Url === undefined) return [];
        return `${spellArgument(property)}: Nodes send no credentials to an https:// address, so a private bucket refuses them. Give ${s3Url} instead.`;
    });
}

export function validateDownloadArchitecture(binary: Binary, architecture: string): readonly CheckFailure[] {
    const [other, wrong, right] = architecture === "arm64" ? ["x86_64", INTEL, ARM] : ["arm64", ARM, INTEL];
    return checkNames(
        binary,
        (name) =>
            wrong.test(name) &&
            !right.test(name) &&
            `The file's name says ${other}, but the nodes are ${architecture}. Give the file for ${architecture}, or ${nameArgument("instanceTypes")} for ${other}.`,
    );
}

/** Recognises the other files that the makers publish beside the right one. */
export function validateDownloadKind(
    product: NodeSettings["product"],
    binary: Binary,
): readonly CheckFailure[] {
    return checkNames(binary, (name) => {
        if (/\.(sig|gpgsig|asc|pem|json|txt)$|SHA256SUMS$/.test(name))
            return "This is a signature or a checksum file. Give the archive itself.";
        if (/_(darwin|windows|freebsd|netbsd|openbsd|illumos|solaris)_/i.test(name))
            return "The file is for another operating system. Give the one for Linux.";
        return (
            product === "vault" &&
            /^(open)?bao_\d/.test(name) &&
            'This is OpenBao. Remove product: "vault", or give HashiCorp\'s archive.'
        );
    });
}
