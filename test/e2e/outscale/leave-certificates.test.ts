/**
 * One life on the real engine, from README's program to an account without certificates. The emulator says who gets in.
 */
import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { decodeCertificatePem } from "../../../provider/pki/x509/pem";
import { AccountMfa, type AccountMfaArgs } from "../../../sdk";
import { certificatesOf, OFFICE } from "../../support/outscale/account-program";
import { canCall, makeKeyInCockpit } from "../../support/outscale/cockpit";
import { strike } from "../../support/outscale/kills";
import { OUTSIDE } from "../../support/outscale/outscale";
import { openDeployment, OPENING, skipWherePlain, type Deployment } from "../../support/shared/deployment";
import { failureOf } from "../../support/shared/secrets";

const README = { clients: { operator: {}, pipeline: {} }, backupIpRanges: [OFFICE] };
const addresses = { runner: [OUTSIDE] };
const PLACES = { backup: OFFICE, runner: OUTSIDE, elsewhere: "192.0.2.99" };
const toProgram = (args: AccountMfaArgs) => () =>
    Promise.resolve({ certificates: new AccountMfa("account", args).certificates });

describe("an account that leaves its certificates", function () {
    this.timeout(240_000);
    let deployment: Deployment;
    let keys: Record<"old" | "trusted", string>;
    let trustedSecret: string;
    let certificate: Buffer | undefined;

    const listAdmitted = () =>
        Object.entries(keys).flatMap(([key, id]) =>
            Object.entries(PLACES).flatMap(([place, address]) => {
                if (canCall(deployment.account, address, id)) return `${key} ${place}`;
                return canCall(deployment.account, address, id, certificate)
                    ? `${key} ${place} with a certificate`
                    : [];
            }),
        );
    const forBoth = (...callers: string[]) =>
        ["old", "trusted"].flatMap((key) => callers.map((caller) => `${key} ${caller}`));

    /** After every call of the update, Pulumi gets in, and nobody does who gets in neither before nor after it. */
    async function deploy(args: AccountMfaArgs, expected: readonly string[]): Promise<string> {
        const allowed = [...listAdmitted(), ...expected].flatMap((caller) => [
            caller,
            `${caller} with a certificate`,
        ]);
        const seen: string[][] = [];
        const { faults } = deployment.emulator;
        faults.onCall = ({ phase }) => {
            if (phase === "after") seen.push(listAdmitted());
        };
        const { stdout } = await deployment.stack.up({ program: toProgram(args), outputs: false });
        faults.onCall = undefined;
        assert.deepEqual(listAdmitted(), expected);
        for (const admitted of seen) {
            assert.deepEqual(
                admitted.filter((caller) => !allowed.includes(caller)),
                [],
            );
            assert.ok(admitted.some((caller) => caller.startsWith("trusted runner")));
        }
        return stdout;
    }

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        deployment = await openDeployment({ program: toProgram(README) });
        const { accessKey, secretKey } = makeKeyInCockpit(deployment.account);
        [keys, trustedSecret] = [{ old: deployment.emulator.accessKey, trusted: accessKey }, secretKey];
    });
    after(() => deployment.close());

    it("is open again after the revert of a first update that was killed as it closed the account", async () => {
        const { stack, account } = deployment;
        const point = { call: "DeleteApiAccessRule", nth: 2, phase: "after" } as const;
        assert.equal(
            await strike(
                deployment,
                point,
                () => undefined,
                () => stack.up(),
            ),
            "killed",
        );
        await stack.cancel();
        assert.deepEqual(listAdmitted(), forBoth("backup"));
        await stack.up({ program: () => Promise.resolve({}), outputs: false });
        assert.deepEqual(
            [listAdmitted(), account.rules().length, account.cas()],
            [forBoth("backup", "runner", "elsewhere"), 2, []],
        );
    });

    it("has README's program", async () => {
        certificate = decodeCertificatePem(
            certificatesOf(await deployment.stack.up()).pipeline?.certificatePem ?? "",
        );
        assert.deepEqual(
            listAdmitted(),
            forBoth("backup", "runner with a certificate", "elsewhere with a certificate"),
        );
    });

    it("is refreshed and gets its addresses, although the calls for CAs are gone", async () => {
        deployment.account.assumptions.removed = "calls";
        await deployment.stack.refresh({ expectNoChanges: true });
        const printed = await deploy(
            { ...README, addresses },
            forBoth("backup", "runner", "elsewhere with a certificate"),
        );
        assert.match(printed, /OUTSCALE has removed its calls for CAs/);
    });

    it("drops its certificates", async () => {
        assert.match(
            await deploy({ addresses }, forBoth("runner")),
            /- operator, pipeline: with their certificates/,
        );
    });

    it("gets the secure mode, once Pulumi has a trusted key", async () => {
        const { stack, emulator } = deployment;
        const args = {
            addresses,
            expiringKeys: { maxAccessKeyExpiration: "90d", expire: { [keys.old]: "30d" } },
            secureMode: true,
        };
        const first = emulator.calls.length;
        const { message } = await failureOf(stack.preview({ program: toProgram(args) }));
        assert.match(message, new RegExp(`would lock out Pulumi's own key ${keys.old}`));
        await stack.command(["config", "set", "outscale:accessKeyId", keys.trusted]);
        await stack.command(["config", "set", "--secret", "outscale:secretKeyId"], trustedSecret);
        const ending = { ...args, expiringKeys: { maxAccessKeyExpiration: "90d", remove: [keys.old] } };
        assert.match(await deploy(ending, ["trusted runner"]), new RegExp(`- key ${keys.old}`));
        await stack.refresh({ expectNoChanges: true });
        assert.deepEqual(
            emulator.calls.slice(first).filter(({ name }) => /Cas?$/.test(name)),
            [],
        );
    });
});
