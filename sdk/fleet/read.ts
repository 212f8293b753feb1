/** Reads a fleet file (YAML or JSON), which lists the accounts that each get a stack of one Pulumi program. */
import { dirname, resolve } from "node:path";
import { isPair, isSeq, Scalar, visit } from "yaml";
import { PortcullisError } from "../../provider/shared/errors";
import { readFileText } from "../../provider/shared/input/file-text";
import { InputRefused, LIMITS } from "../../provider/shared/input/limits";
import { getLineNumber, parseYamlDocument, yamlDocumentToValue } from "../../provider/shared/input/yaml";
import type { Fleet } from "./fleet";
import { parseFleet } from "./schema";
import { adviseOnFile, errorCode } from "../../provider/shared/error-code";

/**
 * Reads and validates a fleet file. Relative paths in it are resolved against the file's folder.
 * @throws PortcullisError (InvalidInput) if the file is unreadable or invalid.
 */
export function readFleet(path: string): Fleet {
    return parseFleet(withoutExtensionKeys(readFleetFile(path)), dirname(resolve(path)), path);
}

function readFleetFile(path: string): unknown {
    try {
        return parseFleetYaml(readFileText(path, LIMITS.yaml), path);
    } catch (cause) {
        const isInvalidContent = cause instanceof InputRefused;
        throw new PortcullisError({
            code: "InvalidInput",
            property: path,
            problem: `The fleet file ${path} ${isInvalidContent ? cause.reason : `cannot be read (${errorCode(cause)})`}.`,
            remedy: isInvalidContent ? `${cause.remedy} Nothing has been done.` : adviseOnFile(cause),
            cause,
        });
    }
}

function parseFleetYaml(text: string, path: string): unknown {
    // The failsafe schema reads every scalar as a string, so an all-digit access key does not become a number. That
    // schema would also read an unquoted `null` or `~` as text, so the visitor below rejects both.
    const document = parseYamlDocument(text, path, { schema: "failsafe", merge: true });
    visit(document, {
        Scalar: (_key, node) => {
            if (node.type !== "PLAIN" || !/^(?:null|~)$/i.test(node.source ?? "")) return;
            throw new InputRefused(
                path,
                `has no value at line ${getLineNumber(text, node.range?.[0] ?? 0)} (${node.source})`,
                'Remove the line, or write "null" in quotes if you mean the text.',
            );
        },
    });
    // This resolves the aliases, so that the next visitor finds shared values below each `config` that uses them.
    yamlDocumentToValue(document, text, path);
    // Programs read lists and maps as JSON, where "false" is true. A number such as 007 or 1.10 stays text.
    visit(document, {
        Scalar: (role, { source = "", type }, ancestors) => {
            const isNumber = Number.isFinite(Number(source)) && String(Number(source)) === source;
            const isTyped = type === "PLAIN" && (isNumber || /^([Tt]rue|[Ff]alse|TRUE|FALSE)$/.test(source));
            // Replace the node: an alias may share it with a setting that must be text.
            return role !== "key" && isTyped && isInStructure(ancestors)
                ? new Scalar(JSON.parse(source.toLowerCase()))
                : undefined;
        },
    });
    return document.toJS();
}

/** Checks whether a scalar is data in a list or a map of `config`, and not a whole setting or the name of a secret. */
function isInStructure(ancestors: readonly unknown[]): boolean {
    const path = ancestors.flatMap((each) => (isPair(each) ? String(each.key) : isSeq(each) ? "[]" : []));
    // The library has a symbol for a merge key, whose value may be a list of maps.
    const isMerge = (step = ""): boolean => /^(<<|Symbol\(<<\))$/.test(step);
    const steps = path.filter(
        (step, index) => !isMerge(step) && !(step === "[]" && isMerge(path[index - 1])),
    );
    const inside = steps.includes("config") ? steps.slice(steps.indexOf("config") + 2) : [];
    if (inside.includes("plain")) return inside.length > 1;
    return inside.length > 0 && !inside.some((step) => ["environment", "file", "secretRef"].includes(step));
}

/** Removes the top-level keys that begin with "x-". Such keys only hold YAML anchors for use elsewhere in the file. */
function withoutExtensionKeys(content: unknown): unknown {
    if (typeof content !== "object" || content === null || Array.isArray(content)) return content;
    return Object.fromEntries(Object.entries(content).filter(([key]) => !key.startsWith("x-")));
}
