/**
 * Defines the command `portcullis fleet`. A fleet file lists cloud accounts that each get a stack of the same Pulumi
 * program. The command runs these stacks, or prints them as Kubernetes objects for the Pulumi Kubernetes Operator.
 */
import { Command, InvalidArgumentError } from "commander";
import type { FleetOperation } from "../../sdk/fleet";
import { createDurationParser } from "../shared/durations";
import { withExamples } from "../shared/help";
import { withStatusOptions, type StatusFlags } from "../status/options";
import type { RunFlags } from "./fleet-run";

const OPERATION_HELP: Readonly<Record<FleetOperation, { summary: string; description: string }>> = {
    preview: {
        summary: "preview the update of every account",
        description: "Preview the update of every account, and show all errors.",
    },
    up: {
        summary: "update every account",
        description: "Update every account, starting with the first --canary accounts.",
    },
    refresh: {
        summary: "refresh the state of every account",
        description: "Refresh the state of every account.",
    },
    destroy: {
        summary: "destroy the stacks, and restore the accounts",
        description:
            "Destroy the stack of every account, and restore the access rules that were there before. It lifts the deletion protection that components have by default, but refuses a stack that sets deletionProtection to true, or that protects keys, data or a sign-in.",
    },
};

const FROM_FILE = "from the fleet file";

function integerParser(minimum: number) {
    return (text: string): number => {
        if (/^\d{1,6}$/.test(text) && Number(text) >= minimum) return Number(text);
        throw new InvalidArgumentError(`It must be a whole number of at least ${minimum}.`);
    };
}

function createOperationCommand(operation: FleetOperation): Command {
    const { summary, description } = OPERATION_HELP[operation];
    // A preview or refresh is harmless, so it ignores the fleet file's limits for --canary and --stop-after.
    const modifiesAccounts = operation === "up" || operation === "destroy";
    const command = new Command(operation)
        .summary(summary)
        .description(description)
        .argument("<file>", "fleet file")
        .option("--json", "print a line of JSON for each event");
    if (operation === "destroy")
        command.option("--yes", "confirm the destruction; required, as there is no prompt");
    if (operation === "preview" || operation === "up") {
        const collect = (path: string, paths: readonly string[] = []): readonly string[] => [...paths, path];
        command
            .option("--policy-pack <folder>", "check each account with this policy pack; repeatable", collect)
            .option(
                "--policy-pack-config <file>",
                "configuration of the policy pack; one for each pack",
                collect,
            );
    }
    command
        .optionsGroup("Accounts:")
        .option("--only <names...>", "only these accounts; * and ? are wildcards")
        .option("--parallel <n>", `accounts to run at a time (default: ${FROM_FILE})`, integerParser(1))
        .option(
            "--canary <n>",
            `accounts that must succeed first (default: ${modifiesAccounts ? FROM_FILE : 0})`,
            integerParser(0),
        )
        .optionsGroup("Failures:")
        .option("--retries <n>", `retries of a temporary failure (default: ${FROM_FILE})`, integerParser(0))
        .option(
            "--stop-after <n>",
            `stop after this many failed accounts (default: ${modifiesAccounts ? FROM_FILE : "never"})`,
            integerParser(1),
        )
        .option(
            "--timeout <duration>",
            "time limit of each attempt, such as 20m (default: 1h)",
            createDurationParser("timeout"),
        )
        .action(async (file: string, flags: RunFlags) => {
            const { runFleetInWorker } = await import("./fleet-run.js");
            await runFleetInWorker(operation, file, flags);
        });
    const confirmFlag = operation === "destroy" ? " --yes" : "";
    return withExamples(command, `portcullis fleet ${operation} fleet.yaml --only 'shop-*'${confirmFlag}`);
}

export function createFleetCommand(): Command {
    const fleet = new Command("fleet")
        .summary("run a stack for each account of a fleet file")
        .description("Run a stack for each account of a fleet file.");
    for (const operation of ["preview", "up", "refresh", "destroy"] as const) {
        fleet.addCommand(createOperationCommand(operation));
    }
    fleet.addCommand(createStatusCommand());
    fleet.addCommand(createManifestsCommand());
    return withExamples(
        fleet,
        "portcullis fleet preview fleet.yaml",
        "portcullis fleet up fleet.yaml --parallel 8",
    );
}

function createStatusCommand(): Command {
    const command = new Command("status")
        .summary("show which accounts need attention")
        .description(
            "Show which accounts need attention, as `portcullis status` does for one stack. Reads only the stacks' states.",
        )
        .argument("<file>", "fleet file")
        .option("--only <names...>", "only these accounts; * and ? are wildcards")
        .option("--parallel <n>", `states to read at a time (default: ${FROM_FILE})`, integerParser(1))
        .action(async (file: string, flags: StatusFlags & Pick<RunFlags, "only" | "parallel">) => {
            await (await import("./fleet-status.js")).runFleetStatus(file, flags);
        });
    return withExamples(withStatusOptions(command), "portcullis fleet status fleet.yaml --within 14d");
}

function createManifestsCommand(): Command {
    const command = new Command("manifests")
        .summary("print the stacks for the Pulumi Kubernetes Operator")
        .description("Print the stacks as Kubernetes objects for the Pulumi Kubernetes Operator.")
        .argument("<file>", "fleet file")
        .option("--json", "print a Kubernetes List as JSON")
        .action(async (file: string, { json }: { readonly json?: true }) => {
            const { manifestsOf, manifestsText } = await import("../../sdk/fleet/manifests.js");
            const { readFleet } = await import("../../sdk/fleet/read.js");
            const items = manifestsOf(readFleet(file));
            const list = { apiVersion: "v1", kind: "List", items };
            process.stdout.write(json === true ? `${JSON.stringify(list)}\n` : manifestsText(items));
        });
    return withExamples(command, "portcullis fleet manifests fleet.yaml | kubectl apply -f -");
}
