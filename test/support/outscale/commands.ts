/** For tests of Pulumi's commands and options: a deployed AccountMfa whose credentials are the machine's, and a second account. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type * as pulumi from "@pulumi/pulumi";
import type { PulumiFn } from "@pulumi/pulumi/automation";
import { after, before, beforeEach, describe } from "mocha";
import { z } from "zod";
import { startOutscaleEmulator, type RunningEmulator } from "../../../emulators/outscale";
import { deriveAccountId } from "../../../emulators/outscale/calls/accounts";
import { AccountMfa, type AccountMfaArgs } from "../../../sdk";
import { callApi, type CallOptions } from "../../oracles/outscale/https-client";
import { openDeployment, OPENING, OUTSIDE, skipWherePlain, type Deployment } from "../shared/deployment";
import { certificatesOf, EC, OFFICE } from "./account-program";

type Holder = NonNullable<CallOptions["certificate"]>;

export const README: AccountMfaArgs = {
    authority: EC,
    clients: { operator: EC, pipeline: EC },
    backupIpRanges: [`${OFFICE}/32`],
    deletionProtection: false,
};

/** README's program with these changes. */
export function mfa(
    change: Partial<AccountMfaArgs> = {},
    opts: pulumi.ComponentResourceOptions = {},
    name = "account",
): PulumiFn {
    return () => {
        const { certificates, otherRules } = new AccountMfa(name, { ...README, ...change }, opts);
        return Promise.resolve({ certificates, otherRules });
    };
}

export interface Scene {
    readonly isPlugin: boolean;
    readonly deployment: Deployment;
    /** Another account, open to its access key. */
    readonly other: RunningEmulator;
    /** The clients' certificates from the first deployment. */
    readonly holders: Readonly<Record<string, Holder>>;
}

/** Declares the tests for dynamic resources, and again for the plugin. Each begins with README's program deployed. */
export function describeOnBothProviders(title: string, declare: (scene: Scene) => void): void {
    for (const isPlugin of [false, true]) {
        describe(`${title}, ${isPlugin ? "with the plugin" : "with dynamic resources"}`, function () {
            this.timeout(480_000);
            // Filled in before the first test.
            const scene = { isPlugin } as { -readonly [Key in keyof Scene]: Scene[Key] };
            let reset: () => Promise<void>;
            let close = (): Promise<unknown> => Promise.resolve();

            before(async function () {
                skipWherePlain(this);
                this.timeout(OPENING);
                const deployment = await openDeployment({
                    program: mfa(),
                    config: () => ({}),
                    plugin: isPlugin,
                });
                const other = await startOutscaleEmulator({ sourceAddress: OUTSIDE });
                close = () => Promise.all([deployment.close(), other.stop()]);
                useCredentials(deployment, deployment.emulator);
                const issued = Object.entries(certificatesOf(await deployment.stack.up()));
                const holders = issued.map(
                    ([name, { certificatePem, privateKeyPem = "" }]): [string, Holder] => [
                        name,
                        { certificatePem, privateKeyPem },
                    ],
                );
                Object.assign(scene, { deployment, other, holders: Object.fromEntries(holders) });
                const [base, untouched] = [await deployment.checkpoint(), other.account.snapshot()];
                reset = () => {
                    other.account.restore(untouched);
                    useCredentials(deployment, deployment.emulator);
                    deployment.emulator.faults.defaultSourceAddress = OUTSIDE;
                    return deployment.restore(base);
                };
            });
            beforeEach(() => reset());
            after(() => close());

            declare(scene);
        });
    }
}

/** Pulumi 3.279 to 3.281 reject any secret that was unknown when the plan was saved. */
export const UNKNOWN_SECRET_IN_PLAN = /violates plan: properties changed: .*<unknown>!=<secret>/;

type Credentials = Pick<RunningEmulator, "endpoint" | "caFile" | "region" | "accessKey" | "secretKey">;

/** Writes the machine's default profile. One without a key still names the emulator, which is no real account. */
export function useCredentials({ home, emulator }: Deployment, account: Credentials | undefined): void {
    const file = join(home, ".osc", "config.json");
    const { endpoint, caFile, region, accessKey, secretKey }: Partial<Credentials> = account ?? {
        endpoint: emulator.endpoint,
    };
    const profile = { access_key: accessKey, secret_key: secretKey, region, endpoint, ca_file: caFile };
    mkdirSync(join(home, ".osc"), { recursive: true });
    writeFileSync(file, JSON.stringify({ default: profile }), { mode: 0o600 });
}

export function idOf({ account }: RunningEmulator): string {
    return deriveAccountId(account.snapshot());
}

/** By a real call over TLS. */
export async function getsIn(
    account: RunningEmulator,
    certificate?: Holder,
    from = OUTSIDE,
): Promise<boolean> {
    const { faults } = account;
    const usual = faults.defaultSourceAddress;
    faults.defaultSourceAddress = from;
    try {
        return (await callApi(account, "ReadApiAccessRules", { certificate })).status === 200;
    } finally {
        faults.defaultSourceAddress = usual;
    }
}

/** The URNs of the component's resources, by name. */
export async function childrenOf({ stack }: Deployment): Promise<Readonly<Record<string, string>>> {
    const form = z.object({ resources: z.array(z.object({ urn: z.string() })) });
    const urns = form.parse((await stack.exportState()).deployment).resources.map(({ urn }) => urn);
    const children = urns.filter((urn) => urn.includes("AccountMfa$"));
    return Object.fromEntries(children.map((urn) => [urn.slice(urn.lastIndexOf("::") + 2), urn]));
}

/** The rows below a heading of the table of who gets in, as one text; empty if the heading was not printed. */
export function sectionOf({ stdout }: { readonly stdout: string }, heading: string): string {
    const lines = stdout.slice(stdout.lastIndexOf("Diagnostics:")).split("\n");
    const start = lines.findIndex((line) => line.trim().startsWith(heading));
    if (start < 0) return "";
    const depth = lines[start]?.search(/\S/) ?? 0;
    const end = lines.findIndex((line, index) => index > start && line.search(/\S/) <= depth);
    return lines
        .slice(start + 1, end)
        .filter((line) => !line.trim().startsWith("(account "))
        .join(" ")
        .replaceAll(/\s+/g, " ")
        .trim();
}

/** Returns the rows of a run's table that are marked as lost, on one line. */
export function listLosses({ stdout }: { readonly stdout: string }): string {
    const diagnostics = stdout.slice(stdout.lastIndexOf("Diagnostics:"));
    const [, rows = ""] =
        /Who gets in at the account: .*\n(?: *\(account .*\n)?((?: *- .*\n)*)/.exec(diagnostics) ?? [];
    return rows.replaceAll(/^ *- /gm, "").replaceAll(/\s+/g, " ").trim();
}
