/** The gate at OUTSCALE, on the emulator, which says whom its rules admit. */
import { X509Certificate } from "node:crypto";
import { AccountMfa } from "../../../sdk";
import { ACCOUNT, EC, OFFICE } from "../outscale/account-program";
import { holdersIn, type Holder } from "../outscale/gate";
import { openDeployment, OUTSIDE } from "../shared/deployment";
import { listMissing, type GateCase } from "./suite";

export const OUTSCALE: GateCase<"another backup address"> = {
    gate: "AccountMfa",
    changes: ["another backup address"],
    samples: { "another backup address": "CreateApiAccessRule" },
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
                const backupIpRanges = [
                    `${OFFICE}/32`,
                    change === undefined ? "192.0.2.1/32" : "192.0.2.2/32",
                ];
                new AccountMfa("account", { ...ACCOUNT, clients: { operator: EC, ci: EC }, backupIpRanges });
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
