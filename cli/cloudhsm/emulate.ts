/** Defines `portcullis emulate cloudhsm-cli`, which creates an emulated CloudHSM cluster, optionally with approvers. */
import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { Command, Option } from "commander";
import type { ApprovalPolicy } from "../../provider/cloudhsm/quorum/policy";
import { shellQuote } from "../../provider/shared/text/shell-quote";
import { createDurationParser } from "../shared/durations";
import { invalidFlagError } from "../shared/files";
import { withExamples } from "../shared/help";
import { printJson } from "../shared/json";

interface Flags {
    readonly directory: string;
    readonly approvers?: readonly string[];
    readonly hsms?: number;
    readonly advance?: number;
    readonly answers?: "guide" | "reference";
    readonly json?: true;
}

export function emulateCloudHsmCommand(): Command {
    const command = new Command("cloudhsm-cli")
        .summary("AWS CloudHSM CLI: users, quorum and tokens")
        .description(
            "Create an emulated AWS CloudHSM cluster in a folder, and a cloudhsm-cli for it. It has users, quorum and tokens, but no key material. " +
                "It follows AWS's user guide, and has never been compared with a real cluster.",
        )
        .requiredOption("--directory <folder>", "folder of the cluster; an existing cluster is changed")
        .option(
            "--approvers <names>",
            "administrators of a new cluster, such as alice,bob,carol; also writes their keys, quorum.json and settings.json",
            parseApproverNames,
        )
        .option("--hsms <number>", "number of HSMs (default: 3)", parseHsmCount)
        .option(
            "--advance <duration>",
            "move the cluster's clock forward, such as 10m",
            createDurationParser("duration"),
        )
        .addOption(
            new Option("--answers <form>", "AWS document that responses follow").choices([
                "guide",
                "reference",
            ]),
        )
        .option("--json", "print one line of JSON: command, settings")
        .action(emulate);
    return withExamples(
        command,
        "portcullis emulate cloudhsm-cli --directory hsm --approvers alice,bob,carol",
    );
}

async function emulate({
    directory,
    approvers,
    hsms,
    advance: advanceMs = 0,
    answers,
    json,
}: Flags): Promise<void> {
    if (approvers !== undefined && existsSync(join(directory, "cluster.json"))) {
        const problem = `The cluster in ${directory} already exists; nothing was changed.`;
        throw invalidFlagError("--approvers", problem, "Choose another folder, or remove --approvers.");
    }
    const { emulateCluster } = await import("../../emulators/cloudhsm/index.js");
    const cliPath = emulateCluster(directory, {
        hsms,
        dialect: answers,
        advanceSeconds: Math.round(advanceMs / 1_000),
    });
    if (json !== true) process.stdout.write(`${cliPath}\n`);
    const settings =
        approvers === undefined ? undefined : await addApprovers(resolve(directory), cliPath, approvers);
    if (json === true) printJson({ command: cliPath, settings });
}

/** Creates the approvers, their policy, and a settings file that logs in as "admin". Returns that file's path. */
async function addApprovers(folder: string, command: string, usernames: readonly string[]): Promise<string> {
    const { createAdministrators } = await import("../../emulators/cloudhsm/administrators.js");
    const [password, paymentsPassword] = [randomBytes(9).toString("hex"), randomBytes(9).toString("hex")];
    if (process.stderr.isTTY) process.stderr.write(`Generating ${usernames.length} keys.\n`);
    const admins = createAdministrators(folder, password, usernames);
    const policy: ApprovalPolicy = {
        approvers: admins.map(({ username, publicKey }) => ({ username, quorumKey: publicKey })),
        approvals: { user: 2, quorum: 2 },
    };
    const settings = {
        command,
        username: "admin",
        password,
        // The program in examples/cloudhsm creates the user "payments", and needs a password for that user.
        newPasswords: { payments: paymentsPassword },
        // The folder through which Pulumi and the approvers exchange tokens and signatures.
        rendezvous: join(folder, "rendezvous"),
    };
    mkdirSync(settings.rendezvous);
    // Keeps the keys out of Git.
    writeFileSync(join(folder, ".gitignore"), "*\n");
    writeFileSync(join(folder, "quorum.json"), formatJson(policy));
    const settingsPath = join(folder, "settings.json");
    writeFileSync(settingsPath, formatJson(settings), { mode: 0o600 });
    process.stderr.write(
        `The cluster's administrators are admin, ${usernames.join(", ")}. Keys: ${join(folder, "NAME.key")}. For programs that connect to it:\n` +
            `export PORTCULLIS_CLOUDHSM=${shellQuote(settingsPath)}\n`,
    );
    return settingsPath;
}

function formatJson(value: unknown): string {
    return `${JSON.stringify(value, null, 2)}\n`;
}

function parseApproverNames(text: string): readonly string[] {
    const names = text.split(",");
    const areValid = names.every((name) => /^[a-z0-9_]{1,31}$/.test(name) && name !== "admin");
    if (areValid && names.length >= 2 && new Set(names).size === names.length) return names;
    const remedy =
        "Use two or more names other than admin, in lower case, separated by commas: alice,bob,carol.";
    throw invalidFlagError("--approvers", "Invalid --approvers.", remedy);
}

function parseHsmCount(text: string): number {
    if (/^\d{1,2}$/.test(text)) return Number(text);
    throw invalidFlagError("--hsms", "Invalid --hsms.", "Use a number, such as 3.");
}
