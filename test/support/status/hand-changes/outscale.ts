/** The changes by hand to each kind of object that AccountMfa owns. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, describe, it } from "mocha";
import { createOutscaleApi, type OutscaleApi } from "../../../../provider/outscale/api/client";
import { DAY_MS } from "../../../../provider/shared/duration";
import { accountProgram, certificatesOf, OFFICE } from "../../outscale/account-program";
import { openDeployment, OPENING } from "../../shared/deployment";
import { assertFoundAndUndone, assertNoFault, type HandChange, type Service } from "./rounds";

const MORE: readonly HandChange[] = [
    {
        by: "octl iaas api CreateApiAccessRule --IpRanges 0.0.0.0/0",
        faults: [/\(0\.0\.0\.0\/0\) is not in the program/],
    },
    {
        by: "octl iaas api UpdateApiAccessRule --ApiAccessRuleId $BACKUP --IpRanges 198.51.100.0/24",
        faults: [/has gained 198\.51\.100\.0\/24/],
        row: /- .*198\.51\.100\./,
    },
    {
        by: "octl iaas api UpdateAccessKey --AccessKeyId $KEY --State ACTIVE --ExpirationDate 2099-01-01T00:00:00Z",
        faults: [/access key \S+ is .*2099/],
    },
];

const LESS: readonly HandChange[] = [
    {
        by: "octl iaas api DeleteApiAccessRule --ApiAccessRuleId $BACKUP",
        faults: [/\(198\.51\.100\.7\/32\) was deleted/],
        row: /\+ .*198\.51\.100\.7/,
    },
    { by: "octl iaas api UpdateAccessKey --AccessKeyId $KEY --State INACTIVE", faults: [/is INACTIVE/] },
];

/** Makes the call that octl makes for such a command. The tests do not have octl. */
function runOctl(api: OutscaleApi, command: string): Promise<unknown> {
    const [, action = ""] = /^octl iaas api (\w+)/.exec(command) ?? assert.fail(command);
    const flags = [...command.matchAll(/--(\w+) (\S+)/g)].map(
        ([, name = "", value]) => [name, name === "IpRanges" ? [value] : value] as const,
    );
    // The casts are safe: the emulator checks the call and its parameters.
    return api.call(action as "ReadCas", Object.fromEntries(flags) as never);
}

/** A key that somebody has ended is replaced, and its successor expires a little later. */
function countDays(until: string | null | undefined): number | undefined {
    return until ? Math.round((Date.parse(until) - Date.now()) / DAY_MS) : undefined;
}

async function observe(api: OutscaleApi) {
    const { ApiAccessRules } = await api.call("ReadApiAccessRules", {});
    const { AccessKeys } = await api.call("ReadAccessKeys", {});
    return {
        rules: ApiAccessRules.map(({ IpRanges, CaIds, Cns }) =>
            JSON.stringify([IpRanges, CaIds, Cns]),
        ).sort(),
        keys: AccessKeys.map(({ State, ExpirationDate }) => [State, countDays(ExpirationDate)].join()).sort(),
    };
}

export function describeOutscaleChanges(): void {
    describe("changes by hand at OUTSCALE", function () {
        this.timeout(OPENING);
        const ends: (() => unknown)[] = [];
        let service: Service;

        before(async () => {
            const program = accountProgram({ accessKeys: { ci: { lifetime: "60d" } } });
            const deployment = await openDeployment({ program });
            ends.push(() => deployment.close());
            const { stack, emulator } = deployment;
            const { certificatePem = "", privateKeyPem = "" } =
                certificatesOf(await stack.up()).operator ?? {};
            const { endpoint, accessKey, secretKey, region, caFile } = emulator;
            const tls = {
                caPem: readFileSync(caFile, "utf8"),
                certificate: { certificatePem, privateKeyPem },
            };
            const api = createOutscaleApi({ endpoint, accessKey, secretKey, region, ...tls });
            const runShell = async (command: string) => {
                const { ApiAccessRules } = await api.call("ReadApiAccessRules", {});
                const { AccessKeys } = await api.call("ReadAccessKeys", {});
                const backup = ApiAccessRules.find(({ IpRanges }) => IpRanges.includes(`${OFFICE}/32`));
                const key = AccessKeys.find(({ AccessKeyId }) => AccessKeyId !== accessKey);
                return runOctl(
                    api,
                    command
                        .replace("$BACKUP", backup?.ApiAccessRuleId ?? "")
                        .replace("$KEY", key?.AccessKeyId ?? ""),
                );
            };
            const environment = {
                OSC_ACCESS_KEY: accessKey,
                OSC_SECRET_KEY: secretKey,
                OSC_ENDPOINT_API: endpoint,
                OSC_CA_FILE: caFile,
                OSC_X509_CLIENT_CERT_B64: btoa(certificatePem),
                OSC_X509_CLIENT_KEY_B64: btoa(privateKeyPem),
            };
            service = { stack, environment, runShell, observe: () => observe(api) };
        });
        after(async () => {
            for (const end of ends) await end();
        });

        it("finds nothing after a deployment", () => assertNoFault(service));
        it("finds and undoes more access", () => assertFoundAndUndone(service, MORE));
        it("finds and undoes less access", () => assertFoundAndUndone(service, LESS));
    });
}
