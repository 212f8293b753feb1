/** Records the programs of examples/reference for a release, with the files that they read and what they declare. */
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { Document, parse, visit } from "yaml";
import { z } from "zod";
import { metadataOf } from "../../../aws/sign-in/saml-metadata";
import { currentAuthority, NOW } from "../../../pki/certificates";
import { HOLDER_A, HOLDER_B, HOLDER_C } from "../../../pki/pgp-keys";
import { certified, makeTiers } from "../../../pki/tiers";
import { withRecordedDate, writeRecording, type Release } from "../releases";
import { OTHER_NODES, readDeclarations, surroundingsSchema, type Declarations } from "./declarations";

const EXAMPLES = resolve(__dirname, "../../../../../examples/reference");
const FOLDER = "reference";
export const SURROUNDINGS_FILE = join(FOLDER, "files.json");

/** Adds the programs that the release's folder `reference/` lacks. An existing record is kept: users have deployed it. */
export async function recordReferencePrograms(release: Release): Promise<void> {
    const folder = join(release.folder, FOLDER);
    const surroundingsFile = join(release.folder, SURROUNDINGS_FILE);
    mkdirSync(folder, { recursive: true });
    const at = NOW.toISOString();
    if (!existsSync(surroundingsFile))
        writeRecording(release, SURROUNDINGS_FILE, { at, files: await withRecordedDate(at, createFiles) });
    const surroundings = surroundingsSchema.parse(JSON.parse(readFileSync(surroundingsFile, "utf8")));
    const sources = [
        ...listPrograms(EXAMPLES).map((name) => join(EXAMPLES, name)),
        ...[OTHER_NODES, "other-backups.ts"].map((name) => join(__dirname, name)),
    ];
    for (const source of sources) cpSync(source, join(folder, basename(source)), { force: false });
    for (const file of listRecordedPrograms(release).filter((each) => !existsSync(getRecordPath(each))))
        writeFileSync(getRecordPath(file), formatRecord(await readDeclarations(file, surroundings)));
}

/** Returns the paths of a release's programs. */
export function listRecordedPrograms({ folder }: Release): readonly string[] {
    return listPrograms(join(folder, FOLDER)).map((name) => join(folder, FOLDER, name));
}

/** Returns what the program at this path declared when it was released. */
export function readRecord(file: string): Declarations {
    const schema = z.record(z.string(), z.record(z.string(), z.unknown()));
    return schema.parse(parse(readFileSync(getRecordPath(file), "utf8")));
}

function listPrograms(folder: string): readonly string[] {
    return readdirSync(folder).filter((name) => name.endsWith(".ts"));
}

function getRecordPath(file: string): string {
    return file.replace(/\.ts$/, ".yaml");
}

/** Writes each short list or map on one line. */
function formatRecord(declarations: Declarations): string {
    const document = new Document(declarations, { aliasDuplicateObjects: false });
    visit(document, {
        Collection(_key, node, path) {
            const text = JSON.stringify(node);
            node.flow = path.length > 3 && text.length <= 120 && !text.includes("\\n");
        },
    });
    return document.toString({ lineWidth: 0 });
}

/** Includes the signed certificates, so that ProductionVault declares what it does in its last run. */
async function createFiles(): Promise<Record<string, string>> {
    const { root, issuer, server, ...tiers } = await makeTiers();
    const intermediate = await certified("intermediate", tiers.intermediate.request, root, {
        permittedDnsDomains: ["apps.example.org", "vault.example.org"],
    });
    const administrator = await (await currentAuthority()).issue("platform");
    return {
        "root-ca.pem": root.pem,
        "intermediate-ca.pem": intermediate,
        "issuer.pem": issuer.pem,
        "vault.pem": server.pem + intermediate,
        "vault-key.pem": server.key,
        "administrator.pem": administrator.certificatePem,
        "alice.asc": HOLDER_A.armored,
        "bob.asc": HOLDER_B.armored,
        "carol.asc": HOLDER_C.armored,
        "bao.sha256": "a1".repeat(32),
        "client-secret.txt": "opens-nothing",
        "metadata.xml": metadataOf([{ certificatePem: server.pem }]),
    };
}
