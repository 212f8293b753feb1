/** Compares the SSH components' verdicts on who keeps access with a simulator of IAM. */
import assert from "node:assert/strict";
import { before, describe, it } from "mocha";
import { SshCertificates, SshKeyRotation } from "../../../sdk/aws";
import { deploy, type Deployment } from "../../../sdk/testing";
import { findSimulator, simulate, type Simulator } from "../../oracles/aws/iam-simulate";
import { foundOrSkip } from "../../support/shared/skip";
import { CERTIFICATES, KEYS, silenceTables } from "../../support/ssh/mocked-components";

describe("the verdicts on roles, compared with the policies that are deployed", () => {
    silenceTables();
    const ROLES = ["oncall", "team/oncall", "ci", "oncall-2", "oncall/other"];
    let simulator: Simulator;

    before(async function () {
        this.timeout(600_000);
        simulator = foundOrSkip(this, await findSimulator());
    });

    /** Returns which roles the component admits, and which ones their policies allow the action on the child. */
    async function compare(stack: Deployment, action: string, child: string) {
        const { resources } = stack;
        const resource = String(resources.find(({ name }) => name === child)?.outputs.arn);
        const attempts = ROLES.map((role) => {
            const policy = resources.find(
                ({ type, inputs }) => type.endsWith(":RolePolicy") && inputs.role === role.split("/").at(-1),
            )?.inputs.policy;
            return {
                principal: `arn:aws:iam::${resource.split(":")[4] ?? ""}:role/${role}`,
                action,
                resource,
                context: {},
                // The cast is safe: a policy is a JSON object.
                ...(typeof policy === "string" && { identityPolicy: JSON.parse(policy) as object }),
            };
        });
        const verdicts = await simulate(simulator, attempts);
        return {
            admitted: ROLES.filter((_, index) =>
                stack.admits("ssh", { caller: attempts[index]?.principal ?? "" }),
            ),
            allowed: ROLES.filter((_, index) => verdicts[index] === "Allowed"),
        };
    }

    type Declare = (roles: Record<string, string>) => unknown;
    const cases: readonly (readonly [action: string, child: string, declare: Declare])[] = [
        [
            "secretsmanager:GetSecretValue",
            "ssh-secret",
            (readers) => new SshKeyRotation("ssh", { ...KEYS, readers }),
        ],
        [
            "lambda:InvokeFunction",
            "ssh-signer-function",
            (callers) => new SshCertificates("ssh", { ...CERTIFICATES, callers }),
        ],
        [
            "dynamodb:Scan",
            "ssh-workers",
            (callers) => new SshCertificates("ssh", { ...CERTIFICATES, callers, vault: {} }),
        ],
    ];
    for (const [action, child, declare] of cases)
        it(`${action}, after a role was removed`, async () => {
            const stack = await deploy(() => declare({ people: "oncall", pipeline: "ci" }));
            await stack.update(() => declare({ people: "oncall" }));
            const expected = ["oncall", "team/oncall"];
            assert.deepEqual(await compare(stack, action, child), { admitted: expected, allowed: expected });
        });
});
