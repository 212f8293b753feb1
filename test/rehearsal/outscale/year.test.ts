/** An account through a year on the real engine: people come and go, names change, keys are rotated, a run is killed. */
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { after, before, describe, it } from "mocha";
import type { PulumiFn } from "@pulumi/pulumi/automation";
import { AccountMfa, type AccountMfaArgs } from "../../../sdk";
import type { UpResult } from "../../../tools/pulumi/engine";
import { certificatesOf, EC, OFFICE } from "../../support/outscale/account-program";
import { assertAdmitted } from "../../support/outscale/gate";
import { strike } from "../../support/outscale/kills";
import { shapeOf, type AccountShape } from "../../support/outscale/staged-account";
import {
    configFor,
    openDeployment,
    OPENING,
    OUTSIDE,
    skipWherePlain,
    type Checkpoint,
    type Deployment,
} from "../../support/shared/deployment";

const WORLD = { IpRanges: ["0.0.0.0/0"], Description: "Opened for the weekend" };

/** A program with these clients; Pulumi's own protection is on, as people have it for such a component. */
function program(
    clients: AccountMfaArgs["clients"],
    change: Partial<AccountMfaArgs> = {},
    name = "account",
): PulumiFn {
    return () => {
        const args = {
            authority: EC,
            onlyClients: true,
            backupIpRanges: [`${OFFICE}/32`],
            clients,
            ...change,
        };
        const { certificates, otherRules } = new AccountMfa(name, args, {
            protect: true,
            aliases: name === "account" ? [] : [{ name: "account" }],
        });
        return Promise.resolve({ certificates, otherRules });
    };
}

const team = { alice: EC, bob: EC };

/** The configuration of the access key that the account has. */
function keysOf({ emulator: { accessKey, secretKey } }: Deployment): ReturnType<typeof configFor> {
    return { "outscale:accessKeyId": accessKey, "outscale:secretKeyId": { secret: secretKey } };
}

describe("an account through a year", function () {
    this.timeout(180_000);

    let deployment: Deployment;
    let found: AccountShape;
    /** The certificates that were handed out, by who holds them. */
    const held = new Map<string, string>();
    let out: readonly string[] = [];

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        deployment = await openDeployment({ program: program(team) });
        found = shapeOf(deployment.account);
    });

    after(() => deployment.close());

    const isIn = (certificatePem: string): boolean =>
        deployment.account.admits({
            sourceAddress: OUTSIDE,
            certificate: new X509Certificate(certificatePem).raw,
        });

    /** Everybody who holds a certificate of the last deployment gets in, and nobody who was let go, or who has a key alone. */
    function assertGate(moment: string): void {
        const holders = [...held].map(([name, certificatePem]) => ({ name, certificatePem }));
        assertAdmitted(deployment.account, { holders, addresses: [[OFFICE]] }, moment);
        assert.deepEqual(out.filter(isIn), [], `somebody let go gets in ${moment}`);
        assert.equal(
            deployment.account.admits({ sourceAddress: OUTSIDE }),
            false,
            `a key alone gets in ${moment}`,
        );
    }

    function handOut(result: UpResult): void {
        held.clear();
        for (const [name, { certificatePem }] of Object.entries(certificatesOf(result))) {
            held.set(name, certificatePem);
        }
    }

    /** Previews, deploys, and says what the preview named: `+ account-client-carol`. */
    async function change(next: PulumiFn, leaving: readonly string[] = []): Promise<readonly string[]> {
        const { resources } = await deployment.stack.preview({ program: next });
        const named = resources
            .filter(({ operation }) => operation !== "same")
            .map(({ operation, urn }) => `${operation} ${urn.slice(urn.lastIndexOf("::") + 2)}`);
        const left = leaving.map((name) => held.get(name) ?? "");
        for (const name of leaving) held.delete(name);
        handOut(await deployment.stack.up({ program: next }));
        out = [...out, ...left];
        assertGate("after the deployment");
        return [...new Set(named)].sort();
    }

    it("is closed to keys alone, and two people get in", async () => {
        const result = await deployment.stack.up();
        handOut(result);
        assertGate("after the first deployment");
        assert.deepEqual(result.outputs.otherRules?.value, []);
    });

    it("takes one more", async () => {
        const named = await change(program({ ...team, carol: EC }));
        assert.deepEqual(named, [
            "create account-client-carol",
            "update account-plan",
            "update account-rule-certificate-1",
            "update account-settled",
        ]);
    });

    it("renews a certificate, and nobody else notices", async () => {
        const due = { ...EC, renewBefore: "31535999s" };
        const named = await change(program({ ...team, bob: due, carol: EC }));
        assert.deepEqual(named, [
            "update account-client-bob",
            "update account-plan",
            "update account-settled",
        ]);
        await change(program({ ...team, carol: EC }));
    });

    it("goes by another name", async () => {
        const named = await change(program({ ...team, caroline: EC }), ["carol"]);
        assert.deepEqual(named, [
            "create account-client-caroline",
            "delete account-client-carol",
            "update account-plan",
            "update account-rule-certificate-1",
            "update account-settled",
        ]);
    });

    it("lets somebody go, who is out by the end of the deployment", async () => {
        const named = await change(program(team), ["caroline"]);
        assert.deepEqual(named, [
            "delete account-client-caroline",
            "update account-plan",
            "update account-rule-certificate-1",
            "update account-settled",
        ]);
    });

    it("rotates its authority, and those before get in until they have changed over", async () => {
        const before = [...held.values()];
        const named = await change(program(team, { authority: { ...EC, generation: 2 } }));
        assert.deepEqual(named, [
            "create account-authority-2",
            "create account-ca-2",
            "create account-rule-certificate-2",
            "update account-client-alice",
            "update account-client-bob",
            "update account-cockpit-rule",
            "update account-default-rule",
            "update account-plan",
            "update account-proof",
            "update account-settled",
        ]);
        assert.ok(before.every(isIn));
    });

    it("goes on with its authority where component and stack are called otherwise", async () => {
        const authorities = ({ account }: Deployment): readonly string[] =>
            account.cas().map(({ CaFingerprint }) => CaFingerprint);
        const renamed = await openDeployment({
            program: program(team),
            stack: "prod",
            config: (emulator) => ({ ...configFor(emulator), ...keysOf(deployment) }),
        });
        try {
            const { account, state } = await deployment.checkpoint();
            // As `pulumi stack rename` does.
            const moved = JSON.stringify(state)
                .replaceAll("urn:pulumi:test::", "urn:pulumi:prod::")
                .replaceAll("gatehouse-test", "gatehouse-prod");
            await renamed.restore({ account, state: JSON.parse(moved) as Checkpoint["state"] });
            const next = program(team, { authority: { ...EC, generation: 2 } }, "gate");
            const preview = await renamed.stack.preview({ program: next });
            assert.deepEqual(Object.keys(preview.changes).sort(), ["same", "update"]);
            await renamed.stack.up({ program: next });
            assert.deepEqual(authorities(renamed), authorities(deployment));
        } finally {
            await renamed.close();
        }
    });

    it("closes a gate that was opened by hand", async () => {
        deployment.account.execute("CreateApiAccessRule", WORLD, { sourceAddress: OFFICE });
        assert.equal(deployment.account.admits({ sourceAddress: OUTSIDE }), true);
        await change(program(team, { authority: { ...EC, generation: 2 } }));
    });

    it("closes it again after a `destroy` that was killed", async () => {
        const watch = (): void => undefined;
        const point = { call: "CreateApiAccessRule", nth: 1, phase: "after" } as const;
        // Pulumi refuses to destroy what it protects.
        await assert.rejects(deployment.stack.destroy());
        assertGate("after a destroy that was refused");
        const unprotected = (): Promise<object> => {
            const args = { authority: { ...EC, generation: 2 }, clients: team, deletionProtection: false };
            const { certificates } = new AccountMfa("account", { ...args, backupIpRanges: [`${OFFICE}/32`] });
            return Promise.resolve({ certificates });
        };
        await deployment.stack.up({ program: unprotected });
        assert.equal(await strike(deployment, point, watch, () => deployment.stack.destroy()), "killed");
        assert.equal(deployment.account.admits({ sourceAddress: OUTSIDE }), true);
        await deployment.stack.cancel();
        handOut(await deployment.stack.up({ program: unprotected }));
        assertGate("after the next deployment");
    });

    it("is given back as it was found", async () => {
        await deployment.stack.destroy();
        assert.deepEqual(shapeOf(deployment.account), found);
    });
});
