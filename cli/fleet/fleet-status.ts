/** Runs `portcullis fleet status`, which exports the state of each account's stack and reports on all of them. */
import { availableParallelism } from "node:os";
import pLimit from "p-limit";
import { parseStateDetails } from "../../provider/engine/state/exported-state";
import { PortcullisError } from "../../provider/shared/errors";
import { toShortLine } from "../../provider/shared/text/one-line";
import { collectFailureReasons, maskSecrets } from "../../sdk/fleet/failures";
import type { Fleet, FleetAccount } from "../../sdk/fleet/fleet";
import { openProject } from "../../sdk/fleet/project";
import { createPulumiRunner } from "../../sdk/fleet/pulumi-command";
import { readFleet } from "../../sdk/fleet/read";
import { selectAccounts } from "../../sdk/fleet/select";
import { resolveValue } from "../../sdk/fleet/values";
import { sortBy } from "../../provider/shared/group-by";
import { assessStack, createReport, type Period } from "../status/assess";
import { WHOLE_STACK } from "../status/findings";
import { formatFleetReport } from "../status/fleet-text";
import type { StatusFlags } from "../status/options";
import { findWorstState, type StackReport } from "../status/report";
import { choosePeriod, printReports } from "../status/run";

interface FleetStatusFlags extends StatusFlags {
    readonly only?: readonly string[];
    readonly parallel?: number | undefined;
}

const EXPORT_TIMEOUT_MINUTES = 5;

export async function runFleetStatus(file: string, flags: FleetStatusFlags): Promise<void> {
    const period = choosePeriod(flags);
    const fleet = readFleet(file);
    const accounts = sortBy(selectAccounts(fleet.accounts, flags.only), ({ name }) => [name]);
    // Check the project, but do not load its program.
    if (fleet.source.workDir !== undefined) await openProject({ workDir: fleet.source.workDir });
    const limit = pLimit(flags.parallel ?? fleet.rollout.parallel ?? availableParallelism());
    const reports = await limit.map(accounts, (account) => assessAccount(fleet, account, period));
    printReports(reports, flags, {
        json: { state: findWorstState(reports), accounts: reports },
        formatText: () => formatFleetReport(reports, flags),
    });
}

/** An account whose state cannot be read is unknown, and does not stop the others. */
async function assessAccount(fleet: Fleet, account: FleetAccount, period: Period): Promise<StackReport> {
    // A variable may be a credential of the backend. One that is missing is left out: an export needs no other secret.
    const variables = Object.entries(account.environment).flatMap(([name, reference]) => {
        const resolved = resolveValue(reference, process.env);
        return typeof resolved === "string" ? [] : { name, ...resolved };
    });
    const runPulumi = createPulumiRunner({
        command: "pulumi",
        stack: account.stack,
        workDir: fleet.source.workDir ?? process.cwd(),
        environment: {
            PULUMI_SKIP_UPDATE_CHECK: "true",
            ...(fleet.backend !== undefined && { PULUMI_BACKEND_URL: fleet.backend }),
            ...Object.fromEntries(variables.map(({ name, value }) => [name, value])),
        },
        timeout: EXPORT_TIMEOUT_MINUTES * 60_000,
    });
    try {
        const details = parseStateDetails(await runPulumi(["stack", "export"]), `the stack ${account.stack}`);
        return { ...assessStack(details, period), stack: account.name };
    } catch (error) {
        // Without the Pulumi CLI, no account can be read.
        if (error instanceof PortcullisError && error.code === "InvalidConfiguration") throw error;
        const secrets = variables.filter(({ secret }) => secret).map(({ value }) => value);
        const reason = toShortLine(maskSecrets(collectFailureReasons([], error).join(" "), secrets));
        const finding = {
            component: WHOLE_STACK,
            topic: "state",
            state: "unknown",
            text: `The state cannot be read: ${reason.replace(/\.$/, "") || `no answer in ${EXPORT_TIMEOUT_MINUTES} minutes`}.`,
            remedy: "Check the backend and its credentials. If the account is new, run `portcullis fleet up`.",
        } as const;
        return createReport(account.name, period, {
            expiries: [],
            gates: [],
            otherAccess: [],
            findings: [finding],
        });
    }
}
