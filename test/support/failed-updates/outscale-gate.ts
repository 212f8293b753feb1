/** The gate at OUTSCALE, on the emulator, which says whom its rules admit. */
import { X509Certificate } from "node:crypto";
import { AccountMfa, type AccountMfaArgs } from "../../../sdk";
import { ACCOUNT, OFFICE } from "../outscale/account-program";
import { holdersIn, type Holder } from "../outscale/gate";
import { shapeOf } from "../outscale/staged-account";
import { openDeployment, OUTSIDE } from "../shared/deployment";
import { listMissing, type GateCase } from "./suite";

const CHANGES = {
    "another backup address": { backupIpRanges: [`${OFFICE}/32`, "192.0.2.2/32"] },
    "a wider backup range": { backupIpRanges: [`${OFFICE}/32`, "192.0.2.0/24"] },
    "a second rule": { rules: { certificate: {}, guests: { cns: ["guest"] } } },
    "a rule with its own description": {
        rules: { certificate: {}, guests: { cns: ["guest"], description: "Guests" } },
    },
} satisfies Record<string, Partial<AccountMfaArgs>>;

export const OUTSCALE: GateCase<keyof typeof CHANGES> = {
    gate: "AccountMfa",
    changes: ["another backup address"],
    samples: { "another backup address": "CreateApiAccessRule" },
    killedChanges: [
        "a second rule",
        "a rule with its own description",
        "a wider backup range",
        "another backup address",
    ],
    kill: ["another backup address", "CreateApiAccessRule"],
    async open({ calls, onEnd }) {
        const deployment = await openDeployment({ program: () => Promise.resolve() });
        onEnd(() => deployment.close());
        const { account, emulator, stack } = deployment;
        emulator.faults.onCall = async ({ call, phase }) => {
            if (!/^(Create|Update|Delete)/.test(call)) return;
            if (phase === "after") await calls.check(call);
            else if (!calls.admit(call)) throw new Error("Denied by the test.");
        };
        let holders: readonly Holder[] | undefined;
        return {
            stack,
            declare(change) {
                const backupIpRanges = [`${OFFICE}/32`, "192.0.2.1/32"];
                new AccountMfa("account", { ...ACCOUNT, backupIpRanges, ...(change && CHANGES[change]) });
            },
            listAccess() {
                const { rules, cas } = shapeOf(account);
                return Promise.resolve([...rules, ...cas]);
            },
            async listLockedOut() {
                holders ??= await holdersIn(deployment);
                const clients = holders.map(({ name, certificatePem }) => {
                    const certificate = new X509Certificate(certificatePem).raw;
                    return [name, account.admits({ sourceAddress: OUTSIDE, certificate })] as const;
                });
                return listMissing({
                    ...Object.fromEntries(clients),
                    office: account.admits({ sourceAddress: OFFICE }),
                });
            },
        };
    },
};
