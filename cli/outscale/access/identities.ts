/** Reads the identities and CA certificates for `portcullis access explain` from its flags and the files they name. */
import { dirname, resolve } from "node:path";
import { z } from "zod";
import type { ProtectedIdentity } from "../../../provider/outscale/lockout/protection";
import { identitySchema } from "../../../provider/outscale/schemas";
import { PortcullisError } from "../../../provider/shared/errors";
import { parseJson } from "../../../provider/shared/input/json";
import { LIMITS } from "../../../provider/shared/input/limits";
import { joinNamesTruncated } from "../../../provider/shared/text/join-names";
import { describeFile, readText, invalidFlagError } from "../../shared/files";
import { readBundle } from "../../../provider/pki/x509/file-formats";

const FIELDS = ["name", "certificate", "ip"] as const;
type Field = (typeof FIELDS)[number];
const FIELD_LIST = FIELDS.map((name) => `${name}=…`).join(", ");
const FLAG_REMEDY = "Use the form name=ada,certificate=ada.pem,ip=192.0.2.7.";

const identitiesFileSchema = z.array(
    z.strictObject({
        name: z.string(),
        sourceIp: z.string().optional(),
        certificatePem: z.string().optional(),
        certificateFile: z.string().optional(),
    }),
);

/** Returns the identities (callers to check) from the `--identity` flags, then those in the `--identities` file. */
export async function readIdentities(
    identityFlags: readonly string[],
    file: string | undefined,
): Promise<readonly ProtectedIdentity[]> {
    const flagIdentities = await Promise.all(identityFlags.map((text) => readIdentityFlag(text)));
    return file === undefined ? flagIdentities : [...flagIdentities, ...(await readIdentitiesFile(file))];
}

async function readIdentityFlag(text: string): Promise<ProtectedIdentity> {
    const { name, certificate, ip } = parseFlagFields(text);
    const certificatePem =
        certificate === undefined ? undefined : await readText(certificate, "--identity", LIMITS.pem);
    return parseIdentity({ name, sourceIp: ip, certificatePem }, "--identity", `"${name ?? text}"`);
}

function parseFlagFields(text: string): Readonly<Partial<Record<Field, string>>> {
    const inputError = (problem: string): PortcullisError =>
        invalidFlagError("--identity", `--identity ${JSON.stringify(text)}: ${problem}`, FLAG_REMEDY);
    const fields = new Map<Field, string>();
    for (const part of text.split(",")) {
        const equalsIndex = part.indexOf("=");
        const fieldName = part.slice(0, Math.max(equalsIndex, 0)).trim();
        const field = FIELDS.find((candidate) => candidate === fieldName);
        if (field === undefined) throw inputError(`${JSON.stringify(part)} is not one of ${FIELD_LIST}.`);
        if (fields.has(field)) throw inputError(`${field} is given twice.`);
        fields.set(field, part.slice(equalsIndex + 1).trim());
    }
    if (!fields.has("name")) throw inputError("name is missing.");
    return Object.fromEntries(fields);
}

async function readIdentitiesFile(file: string): Promise<readonly ProtectedIdentity[]> {
    const remedy =
        'Write a list as [{ "name": "ada", "certificateFile": "ada.pem", "sourceIp": "192.0.2.7" }].';
    const fileLabel = describeFile(file, "--identities");
    const inputError = (problem: string): PortcullisError =>
        invalidFlagError("--identities", `${fileLabel} ${problem}.`, remedy);
    const text = await readText(file, "--identities", LIMITS.settings);
    const parsed = identitiesFileSchema.safeParse(parseJson(text, fileLabel, { remedy }));
    if (!parsed.success) {
        const paths = parsed.error.issues.map((issue) => issue.path.join(".")).filter((path) => path !== "");
        const hint = paths.length === 0 ? "" : ` (see ${joinNamesTruncated(paths, 5)})`;
        throw inputError(`is not a list of identities${hint}`);
    }
    const identities: ProtectedIdentity[] = [];
    // Read the files one at a time, because opening thousands concurrently would exceed the system's limit.
    for (const { certificateFile, ...fields } of parsed.data) {
        if (certificateFile !== undefined) {
            if (fields.certificatePem !== undefined) {
                const name = JSON.stringify(fields.name);
                throw inputError(`has both certificatePem and certificateFile for ${name}`);
            }
            // A relative path is resolved against the identities file's directory, unless that file is stdin ("-").
            const path = file === "-" ? certificateFile : resolve(dirname(file), certificateFile);
            fields.certificatePem = await readText(path, "--identities", LIMITS.pem);
        }
        identities.push(parseIdentity(fields, "--identities", `"${fields.name}"`));
    }
    return identities;
}

function parseIdentity(fields: object, flag: string, label: string): ProtectedIdentity {
    const parsed = identitySchema.safeParse(fields);
    if (parsed.success) return parsed.data;
    const [issue] = parsed.error.issues;
    const issuePath = issue === undefined || issue.path.length === 0 ? "" : ` ${issue.path.join(".")}:`;
    const problem = `${flag}: invalid identity ${label}.${issuePath} ${issue?.message ?? ""}`;
    throw invalidFlagError(flag, problem, "Correct that identity.");
}

/** Reads the CA certificates from files, each of which may contain several. */
export async function readAuthorities(files: readonly string[]): Promise<readonly string[]> {
    const pendingReads = files.map(async (file) => {
        const text = await readText(file, "--authority", LIMITS.pem);
        try {
            return readBundle(text);
        } catch (error) {
            if (!(error instanceof PortcullisError)) throw error;
            throw invalidFlagError(
                "--authority",
                `The file ${file}, named by --authority, cannot be used. ${error.problem}`,
                error.remedy,
            );
        }
    });
    return (await Promise.all(pendingReads)).flat();
}

/** Throws `InvalidInput` if two identities have the same name, because the report refers to them by name. */
export function refuseDuplicateNames(identities: readonly ProtectedIdentity[]): void {
    const names = identities.map(({ name }) => name);
    const lastIndex = new Map(names.map((name, index) => [name, index]));
    const duplicate = names.find((name, index) => lastIndex.get(name) !== index);
    if (duplicate === undefined) return;
    throw invalidFlagError(
        "--identity",
        `Two identities have the name ${JSON.stringify(duplicate)}.`,
        "Give each its own name, also different from those in the state.",
    );
}
