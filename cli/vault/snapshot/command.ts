/**
 * Defines `portcullis snapshot`, which manages Vault snapshots in S3. Each snapshot has a manifest (a JSON file that
 * describes it) and a canary (a random value written to Vault before the save, which a test restore reads back).
 */
import { Command, InvalidArgumentError, Option } from "commander";
import { CANARY_MOUNT } from "../../../provider/vault/snapshot/canary-path";
import { withExamples, withTable } from "../../shared/help";
import { createPlainHttpOption } from "../../shared/plain-http-option";
import type * as Actions from "./actions";
import type { CopyFlags } from "./copy";
import { UNKNOWN_EXIT_CODE } from "./restore/unknown";
import type {
    BucketFlags,
    DrillFlags,
    MetricsFlags,
    PruneFlags,
    RestoreFlags,
    SaveFlags,
    SnapshotChoice,
} from "./settings";

/** Creates an option that can also be set by a variable: `--saved-by` by `PORTCULLIS_SNAPSHOT_SAVED_BY`. */
function envOption(flag: string, description: string): Option {
    const option = new Option(flag, description);
    return option.env(`PORTCULLIS_SNAPSHOT_${option.name().toUpperCase().replaceAll("-", "_")}`);
}

export function addBucketOptions(command: Command, isRequired = true): Command {
    return command
        .option("--json", "print the result as JSON on a terminal too")
        .optionsGroup("S3:")
        .addOption(envOption("--bucket <name>", "S3 bucket").makeOptionMandatory(isRequired))
        .addOption(
            envOption("--cluster <name>", "name of the cluster in the bucket").makeOptionMandatory(
                isRequired,
            ),
        )
        .addOption(envOption("--prefix <prefix>", "prefix of all keys, such as vault/").default(""))
        .addOption(envOption("--region <region>", "region of the bucket (default: AWS_REGION)"))
        .addOption(
            envOption("--s3-endpoint <url>", "S3-compatible endpoint (default: AWS_ENDPOINT_URL_S3, or AWS)"),
        );
}

/** Adds the options of the commands that run on a schedule. */
function addJobOptions(command: Command): Command {
    return addBucketOptions(command).addOption(
        envOption("--saved-by <name>", "name of this backup, if it shares its folder"),
    );
}

function addMetricsOptions(command: Command): Command {
    const description = "Prometheus Pushgateway to report success to: time, size and duration";
    return command.optionsGroup("Monitoring:").addOption(envOption("--push-metrics <url>", description));
}

export function addVaultOptions(command: Command): Command {
    return command
        .optionsGroup("Vault:")
        .option("--vault-address <url>", "Vault address (default: VAULT_ADDR)")
        .option("--vault-ca-file <file>", "CA certificates, PEM (default: VAULT_CACERT, or the public ones)")
        .option(
            "--vault-server-name <name>",
            "name in the server's certificate (default: VAULT_TLS_SERVER_NAME)",
        )
        .addOption(createPlainHttpOption());
}

/** Adds the exit codes of a command that restores a snapshot. */
export function withRestoreExitCodes(command: Command): Command {
    return withTable(command, "Exit codes:", [
        ["0", "the server was seen to replace its data"],
        ["1", "failed, refused, or wrong usage"],
        [String(UNKNOWN_EXIT_CODE), "the snapshot was sent, but it is unknown whether it was restored"],
    ]);
}

/** Ends the command unless the arguments name either a file or a snapshot in a bucket. */
export function chooseSnapshot(
    command: Command,
    name: string | undefined,
    flags: RestoreFlags,
): SnapshotChoice {
    const { bucket, cluster, file } = flags;
    if (name === undefined && file !== undefined) return { file };
    if (name !== undefined && file === undefined && bucket !== undefined && cluster !== undefined)
        return { name, bucket, cluster };
    command.error("error: give either --file <file>, or a snapshot's name with --bucket and --cluster");
}

function addLoginOptions(command: Command): Command {
    return command
        .optionsGroup("Authentication:")
        .addOption(envOption("--jwt-role <name>", "JWT auth role"))
        .addOption(envOption("--jwt-file <file>", "token for that role, such as a service account's"))
        .addOption(envOption("--role-id-file <file>", "AppRole role ID"))
        .addOption(envOption("--secret-id-file <file>", "AppRole secret ID"))
        .addOption(
            envOption(
                "--auth-mount <mount>",
                "mount of the auth method (default: its name, such as jwt or approle)",
            ),
        );
}

function saveCommand(): Command {
    const command = addJobOptions(new Command("save"))
        .summary("save a snapshot of Vault")
        .description(
            "Save a snapshot of Vault to S3. The snapshot is checked during the upload. An incomplete or outdated one never becomes an S3" +
                " object.",
        )
        .addOption(envOption("--kms-key-id <key>", "KMS key to encrypt with (default: the bucket's)"));
    addVaultOptions(command).addOption(
        envOption("--canary-mount <mount>", "KV v1 mount for a test value (canary)").default(CANARY_MOUNT),
    );
    addLoginOptions(command)
        .addOption(envOption("--kubernetes-role <name>", "Kubernetes auth role"))
        .addOption(
            envOption("--kubernetes-token-file <file>", "service account token").default(
                "/var/run/secrets/kubernetes.io/serviceaccount/token",
                "the pod's",
            ),
        );
    addMetricsOptions(command).action(async (flags: SaveFlags) => (await loadActions()).save(flags));
    return withExamples(
        command,
        "portcullis snapshot save --bucket backups --cluster main \\\n" +
            "--role-id-file role-id --secret-id-file secret-id",
    );
}

function listCommand(): Command {
    const command = addBucketOptions(new Command("list"))
        .summary("list the snapshots")
        .description(
            "List each cluster's complete snapshots, newest first, and then those that cannot be restored.",
        )
        .action(async (flags: BucketFlags) => (await loadActions()).list(flags));
    return withExamples(command, "portcullis snapshot list --bucket backups --cluster main");
}

function verifyCommand(): Command {
    const command = addMetricsOptions(addJobOptions(new Command("verify")))
        .summary("check a snapshot against its manifest")
        .description("Read a snapshot back, and check it against its manifest and its own checksums.")
        .argument("[snapshot]", "name of the snapshot, or latest", "latest")
        .action(async (name: string, flags: MetricsFlags) => (await loadActions()).verify(name, flags));
    return withExamples(command, "portcullis snapshot verify --bucket backups --cluster main");
}

function restoreCommand(): Command {
    const command = new Command("restore")
        .summary("replace all data of a Vault server with a snapshot")
        .description(
            "Replace all data of a Vault server with a snapshot from S3 or from a file, which is checked first. Tokens, secret " +
                "IDs and recovery keys are replaced too. A server with a different seal key rejects the snapshot.",
        )
        .argument("[snapshot]", "name of the snapshot in the bucket, or latest")
        .option("--file <file>", "restore this file, without a bucket");
    addVaultOptions(addBucketOptions(command, false))
        .addOption(envOption("--token-file <file>", "Vault token (default: VAULT_TOKEN)"))
        .option(
            "--confirm <cluster>",
            "name of the snapshot's cluster; with --file, of the server's cluster (default: prompt)",
        )
        .option(
            "--force-shamir",
            "restore a Shamir-sealed snapshot to a server with other unseal keys, which must then be unsealed with the snapshot's keys",
        )
        .action(async (name: string | undefined, flags: RestoreFlags) => {
            const choice = chooseSnapshot(command, name, flags);
            const { restore, restoreFromFile } = await loadActions();
            if ("file" in choice) return restoreFromFile(choice.file, flags);
            return restore(choice.name, { ...flags, bucket: choice.bucket, cluster: choice.cluster });
        });
    return withExamples(
        withRestoreExitCodes(command),
        "portcullis snapshot restore latest --bucket backups --cluster main",
        "portcullis snapshot restore --file before-upgrade.snap",
    );
}

/** Defines `snapshot drill`. A drill is a trial restore, which proves that a snapshot is usable. */
function drillCommand(): Command {
    const command = addJobOptions(new Command("drill"))
        .summary("restore a snapshot into a temporary server, and compare")
        .description(
            "Restore a snapshot into a temporary Vault server on loopback, and compare it with the snapshot's manifest: canary, " +
                "mounts, auth methods, policies and issuers. A drill needs auto-unseal, and refuses a snapshot with a Shamir seal.",
        )
        .argument("[snapshot]", "name of the snapshot, or latest", "latest")
        .optionsGroup("Temporary server:")
        .addOption(
            envOption(
                "--server <file>",
                "vault or bao binary of the cluster's version: a path, or a name on PATH",
            ).makeOptionMandatory(),
        )
        .addOption(
            envOption(
                "--seal-file <file>",
                "the cluster's seal block, and its plugin block if it has one",
            ).makeOptionMandatory(),
        )
        .addOption(envOption("--seal-plugin <file|url>", "the seal's plugin, for OpenBao 2.7 and later"))
        .addOption(envOption("--seal-plugin-sha256 <hex>", "SHA-256 of that plugin"))
        .addOption(
            envOption(
                "--work-dir <folder>",
                "folder for the server's data (default: the system's temporary folder)",
            ),
        )
        .option(
            "--isolated",
            "confirm that this machine can reach only S3, STS and KMS, so that the restored server cannot revoke " +
                "leases in databases and clouds (or PORTCULLIS_SNAPSHOT_ISOLATED=true)",
        );
    addMetricsOptions(addLoginOptions(command)).action(async (name: string, flags: DrillFlags) =>
        (await loadActions()).drill(name, flags),
    );
    return withExamples(
        withRestoreExitCodes(command),
        "portcullis snapshot drill --bucket backups --cluster main --isolated \\\n" +
            "--server /usr/bin/vault --seal-file seal.hcl \\\n" +
            "--role-id-file role-id --secret-id-file secret-id",
    );
}

function copyCommand(): Command {
    const command = addJobOptions(new Command("copy"))
        .summary("copy new snapshots to a second bucket")
        .description(
            "Copy new snapshots to a second bucket, checking each against its manifest. Then delete all but the newest ones " +
                "there. The first bucket is only read.",
        )
        .optionsGroup("Second bucket:")
        .addOption(envOption("--to-bucket <name>", "S3 bucket").makeOptionMandatory())
        .addOption(envOption("--to-region <region>", "its region (default: --region)"))
        .addOption(envOption("--to-kms-key-id <key>", "KMS key to encrypt with (default: the bucket's)"))
        .addOption(
            envOption("--keep-last <count>", "number of copies to keep").argParser(parseCount).default(30),
        );
    addMetricsOptions(command).action(async (flags: CopyFlags) => (await loadActions()).copy(flags));
    return withExamples(
        command,
        "portcullis snapshot copy --bucket backups --cluster main \\\n--to-bucket backups-copy --to-region eu-central-1",
    );
}

function pruneCommand(): Command {
    const command = addJobOptions(new Command("prune"))
        .summary("delete old snapshots")
        .description(
            "Delete a cluster's complete snapshots, but not the newest ones or the last that passed a drill. Nothing is deleted unless the whole folder could be read.",
        )
        .addOption(
            envOption("--keep-last <count>", "number of snapshots to keep")
                .argParser(parseCount)
                .default(30)
                .helpGroup("Options:"),
        )
        .addOption(
            new Option("--dry-run", "show what would be deleted, and delete nothing").helpGroup("Options:"),
        )
        .action(async (flags: PruneFlags) => (await loadActions()).prune(flags));
    return withExamples(command, "portcullis snapshot prune --bucket backups --cluster main --dry-run");
}

export function snapshotCommand(): Command {
    const command = new Command("snapshot")
        .summary("save, check and restore Vault snapshots in S3")
        .description("Save Vault snapshots to S3, check them, and restore them.")
        .addCommand(saveCommand())
        .addCommand(listCommand())
        .addCommand(verifyCommand())
        .addCommand(restoreCommand())
        .addCommand(drillCommand())
        .addCommand(copyCommand())
        .addCommand(pruneCommand());
    return withExamples(
        command,
        "portcullis snapshot list --bucket backups --cluster main",
        "portcullis snapshot verify latest --bucket backups --cluster main",
    );
}

/** Loads the implementations only when a subcommand runs, because the S3 and Vault clients are large. */
function loadActions(): Promise<typeof Actions> {
    return import("./actions.js");
}

function parseCount(text: string): number {
    if (/^[1-9]\d{0,5}$/.test(text)) return Number(text);
    throw new InvalidArgumentError("It must be a whole number of at least 1.");
}
