/** Makes a resource's inputs readable, and puts labels in place of what may differ between runs and releases. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { gunzipSync } from "node:zlib";
import * as pulumi from "@pulumi/pulumi";
import { parse } from "yaml";
import { z } from "zod";
import { loadSnapshotProgram } from "../../../../../components/vault/vault-backup/jobs/program";
import { deriveIssuerName } from "../../../../../components/vault/vault-pki/authority/issuer";
import type { DeployedResource } from "../../../../../sdk/testing";
import { asList, asProperties, type Properties } from "../../../../../sdk/testing/values";

const FUNCTIONS = resolve(__dirname, "../../../../../dist/workloads/ssh/functions");
const PEM_BLOCK = /-----BEGIN ([A-Z0-9 ]+)-----\n[\w+/=\n]+-----END \1-----/g;
/** How gzipped data starts in base64. */
const GZIP_PREFIX = "H4sI";

const cloudConfigSchema = z.looseObject({
    write_files: z.array(z.looseObject({ path: z.string(), content: z.string() })),
});

type Label = readonly [text: string, label: string];

/** Returns a function that describes inputs as the engine gets them, for a deployment that was given these texts. */
export function createInputDescriber(
    given: Readonly<Record<string, string>>,
    resources: readonly DeployedResource[],
): (inputs: Properties) => unknown {
    const labels = [...labelCode(), ...labelGiven(given), ...labelGenerated(resources)];
    const applyLabels = (text: string): string =>
        labels.reduce((result, [from, label]) => result.replaceAll(from, `<${label}>`), text);

    /** @param isInText whether the value was parsed from a string, in which the order of the keys counts */
    const describe = (value: unknown, isInText: boolean): unknown => {
        if (Array.isArray(value)) return value.map((item) => describe(item, isInText));
        if (typeof value === "string") {
            if (value.startsWith(GZIP_PREFIX)) return describeNodeFiles(value);
            const json = parseExactJson(value);
            return json === undefined ? applyLabels(value) : { json: describe(json, true) };
        }
        if (typeof value !== "object" || value === null) return value;
        if (pulumi.runtime.isRpcSecret(value))
            return { secret: describe(asProperties(value).value, isInText) };
        const entries = Object.entries(value)
            .filter(([name]) => name !== pulumi.runtime.specialSigKey && !name.startsWith("__"))
            .map(
                ([name, part]) =>
                    [name, name === "runCommand" ? labelScript(part) : describe(part, isInText)] as const,
            );
        return Object.fromEntries(isInText ? entries : entries.sort(([a], [b]) => (a < b ? -1 : 1)));
    };
    return (inputs) => describe(inputs, false);
}

/** The code that a release may change: SSH's functions and the snapshot jobs, with their digests. */
function labelCode(): readonly Label[] {
    const snapshot = loadSnapshotProgram();
    return [
        [snapshot.text, "code of the snapshot jobs"],
        [snapshot.digest, "digest of the snapshot jobs"],
        ...readdirSync(FUNCTIONS).flatMap((name): Label[] => {
            const code = readFileSync(join(FUNCTIONS, name), "utf8");
            return [
                [code, `code of ${name}`],
                [createHash("sha256").update(code).digest("base64"), `digest of ${name}`],
            ];
        }),
    ];
}

/** A release may also change SSH's scripts. They start at `edit=`, below the variables that hold their settings. */
function labelScript(commands: unknown): readonly string[] {
    const lines = z.array(z.string()).parse(commands);
    const start = lines.findIndex((line) => line.startsWith("edit="));
    return start < 0 ? lines : [...lines.slice(0, start), "<code of the script>"];
}

/** The longest texts come first, because one file may contain another. */
function labelGiven(given: Readonly<Record<string, string>>): readonly Label[] {
    return Object.entries(given)
        .flatMap(([name, text]): Label[] => [
            [text.trim(), name],
            [btoa(text), `${name} in base64`],
        ])
        .sort(([a], [b]) => b.length - a.length);
}

/** Names each key, CSR and certificate that the deployment generated after the output that it comes from. */
function labelGenerated(resources: readonly DeployedResource[]): readonly Label[] {
    const findBlocks = (value: unknown): readonly string[] =>
        JSON.stringify(value ?? "")
            .replaceAll("\\n", "\n")
            .match(PEM_BLOCK) ?? [];
    return resources
        .filter(({ type }) => !type.startsWith("portcullis:index:"))
        .flatMap(({ name, inputs, outputs }) => {
            const given = findBlocks(inputs);
            const blocks = Object.entries(outputs).flatMap(([output, value]) =>
                findBlocks(value)
                    .filter((block) => !given.includes(block))
                    .map((block): Label => [block, `${output} of ${name}`]),
            );
            // An issuer's name and its mocked id are digests of its certificate.
            const names = blocks
                .filter(([block]) => block.startsWith("-----BEGIN CERTIFICATE-----"))
                .map(([block]): Label => [deriveIssuerName(block), `issuer name of ${name}`]);
            const ids = asList(outputs.importedIssuers).map((id): Label => [
                String(id),
                `issuer id of ${name}`,
            ]);
            return [...blocks, ...names, ...ids];
        });
}

/** Parses an object or a list only if no byte is lost by that. */
function parseExactJson(text: string): unknown {
    try {
        const value: unknown = /^[[{]/.test(text) ? JSON.parse(text) : undefined;
        return JSON.stringify(value) === text ? value : undefined;
    } catch {
        return undefined;
    }
}

/** Unpacks the nodes' user data or service. The digest of the packed bytes also shows a change in `yaml` or `fflate`. */
function describeNodeFiles(base64: string): Properties {
    const text = gunzipSync(Buffer.from(base64, "base64")).toString();
    const describeFile = (name: string, content: string) =>
        name.endsWith(".py") ? `sha256 ${digest(content).slice(0, 16)}` : content;
    if (!text.startsWith("#cloud-config")) {
        const sources = Object.entries(z.record(z.string(), z.string()).parse(JSON.parse(text)));
        const files = Object.fromEntries(sources.map(([name, source]) => [name, describeFile(name, source)]));
        return { files, serviceDigest: digest(text), packedDigest: digest(base64) };
    }
    const { write_files: written, ...rest } = cloudConfigSchema.parse(parse(text));
    const files = written.map(
        ({ path, content, ...mode }) =>
            [[path, ...Object.values(mode)].join(" "), describeFile(path, content)] as const,
    );
    return { files: Object.fromEntries(files), ...rest, packedDigest: digest(base64) };
}

function digest(text: string): string {
    return createHash("sha256").update(text).digest("hex");
}
