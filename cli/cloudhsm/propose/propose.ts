/** Runs `portcullis propose`: validates a CloudHSM operation, and writes its manifest, the file that approvers sign. */
import { existsSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { dirname } from "node:path";
import { Option } from "commander";
import { listSideEffects } from "../../../provider/cloudhsm/operation/side-effects";
import { throwOnViolations } from "../../../provider/cloudhsm/violations";
import { readLedgerFile } from "../../../provider/cloudhsm/ledger/ledger-file";
import {
    manifestDigest,
    manifestText,
    createManifest,
    readManifest,
} from "../../../provider/cloudhsm/manifest/manifest";
import { clusterIdSchema, usernameSchema } from "../../../provider/cloudhsm/names";
import type { HsmOperation, HsmRole } from "../../../provider/cloudhsm/operation/operation";
import { hsmOperationSchema } from "../../../provider/cloudhsm/operation/operation-schema";
import { OPERATION_FLAGS, getTraits } from "../../../provider/cloudhsm/operation/traits";
import { policyDigest, readPolicy } from "../../../provider/cloudhsm/quorum/policy";
import { validateApproval } from "../approve/signing-check";
import { parseFlagFile } from "../approve/flags";
import { joinNames } from "../../../provider/shared/text/join-names";
import { shellQuote } from "../../../provider/shared/text/shell-quote";
import { refuseExistingOutput, writeOutputFile } from "../approve/output";
import { invalidFlagError } from "../../shared/files";
import { printJson } from "../../shared/json";
import { escapeControls } from "../../../provider/shared/text/escape-controls";

export interface ProposeFlags {
    /** The role of the HSM user that the operation acts on. */
    readonly role: HsmRole;
    /** The path of the approval policy, which lists the approvers. */
    readonly policy: string;
    readonly cluster: string;
    /** The administrator who will run the operation. */
    readonly requester: string;
    /** The path of the ledger, the hash-chained log of the cluster's operations. */
    readonly ledger: string;
    /** How long the manifest is valid, in milliseconds. */
    readonly for: number;
    readonly json?: true;
    /** The flag that selects the operation, such as `createUser`. */
    readonly [name: string]: unknown;
}

const OPERATIONS = Object.values(OPERATION_FLAGS).map((definition) => ({
    ...definition,
    option: new Option(definition.flag, definition.help),
}));

export async function runPropose(manifestPath: string, flags: ProposeFlags): Promise<void> {
    refuseExistingOutput(manifestPath);
    const cluster = parseFlag("--cluster", clusterIdSchema, flags.cluster);
    const requester = parseFlag("--requester", usernameSchema, flags.requester);
    const policy = await parseFlagFile(flags.policy, "--policy", readPolicy);
    const ledger = await readLedgerFile(flags.ledger);
    const operation = parseOperation(flags);
    const now = new Date();
    const notAfter = new Date(now.getTime() + flags.for);
    // The manifest is bound to this policy and to the ledger's latest entry.
    const digests = { policy: policyDigest(policy), previous: ledger.head };
    const fields = { cluster, requester, operation, notAfter, ...digests };
    // Serialise the manifest and parse it back, to be sure that approvers will be able to read the file.
    const manifest = readManifest(manifestText(createManifest(fields)));
    // Run the checks that each approver will run. No approver is signing yet, so the approver's name is empty.
    const violations = validateApproval(manifest, "", { policy, ledger, now });
    throwOnViolations(violations, "The operation is refused, and nothing was written");
    if (!existsSync(dirname(manifestPath))) await mkdir(dirname(manifestPath), { recursive: true });
    await writeOutputFile(manifestPath, manifestText(manifest));
    const digest = manifestDigest(manifest);
    if (flags.json === true) {
        printJson({ manifest: manifestPath, digest, operation, notAfter: manifest.notAfter });
    }
    process.stderr.write(
        `Wrote ${escapeControls(manifestPath)}: to ${escapeControls(getTraits(operation).description)}, until ${manifest.notAfter}.\n` +
            listSideEffects(manifest)
                .map((effect) => `${effect}\n`)
                .join("") +
            `Its digest is ${digest}.\n` +
            `Commit it. Approvers sign it with: portcullis approve ${shellQuote(manifestPath)} --policy ${shellQuote(flags.policy)} --key KEY\n`,
    );
}

/** @throws PortcullisError `InvalidInput`, with the schema's message as the remedy */
function parseFlag(flag: string, schema: typeof clusterIdSchema, value: string): string {
    const parsed = schema.safeParse(value);
    if (parsed.success) return parsed.data;
    throw invalidFlagError(flag, `Invalid ${flag}.`, parsed.error.issues[0]?.message ?? "");
}

/** Builds the operation from the flags, which must select exactly one. */
function parseOperation(flags: ProposeFlags): HsmOperation {
    const selected = OPERATIONS.flatMap(({ option, ...definition }) => {
        const value = flags[option.attributeName()];
        return typeof value === "string" ? [{ ...definition, name: option.long ?? "", value }] : [];
    });
    const [first, ...others] = selected;
    if (first === undefined || others.length > 0) {
        throw invalidFlagError(
            "--create-user",
            first === undefined ? "Missing operation." : "More than one operation is set.",
            `Give exactly one of ${joinNames(OPERATIONS.map(({ option }) => option.long ?? ""))}.`,
        );
    }
    const { name, value, parse, remedy } = first;
    const operation = hsmOperationSchema.safeParse(parse(value, flags.role));
    if (operation.success) return operation.data;
    throw invalidFlagError(name, `Invalid ${name}.`, remedy);
}
