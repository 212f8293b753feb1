/** Every action and condition key of the cluster's policies, held against AWS's own reference of them. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { before, describe, it } from "mocha";
import type { Statement } from "../../../../components/shared/aws/policies";
import {
    buildNodeTrustPolicy,
    buildSessionManagerPolicy,
} from "../../../../components/vault/vault-cluster/resources/policies";
import { findPythonTool } from "../../../../tools/services/shared/python";
import { foundOrSkip } from "../../../support/shared/skip";
import { AUDIT, KEY, NODES, PLACE, PUBLISHER } from "../../../support/vault/cluster/sample-policies";

const STATEMENTS = [
    NODES,
    KEY,
    PUBLISHER,
    AUDIT,
    buildSessionManagerPolicy(),
    buildNodeTrustPolicy(PLACE),
].flatMap(({ Statement }) => Statement);

/** What the reference says of an action; null where there is none of that name. */
interface Described {
    /** ARNs' forms that a policy can name for it. */
    readonly resources: readonly string[];
    readonly conditions: readonly string[];
}

describe("the policies of VaultCluster, by AWS's reference of IAM", function () {
    this.timeout(120_000);
    let reference: Readonly<Record<string, Described | null>>;

    before(async function () {
        this.timeout(600_000);
        const environment = foundOrSkip(this, await findPythonTool("policy-sentry"));
        const { stdout, stderr } = spawnSync(
            environment.python,
            [join(__dirname, "../../../oracles/aws/iam_actions.py")],
            { input: JSON.stringify([...actionsOf(STATEMENTS), "kms:Unseal"]), encoding: "utf8" },
        );
        assert.notEqual(stdout, "", stderr);
        // iam_actions.py prints exactly this.
        reference = JSON.parse(stdout) as typeof reference;
    });

    it("name only actions that there are", () => {
        assert.equal(reference["kms:Unseal"], null, "it knows which there are not");
        assert.deepEqual(
            actionsOf(STATEMENTS).filter((action) => reference[action] === null),
            [],
        );
    });

    it("name resources wherever AWS lets a policy name them: all others but one, whose ids nobody knows", () => {
        const open = [...NODES.Statement, ...buildSessionManagerPolicy().Statement].filter(({ Resource }) =>
            Resource?.includes("*"),
        );
        assert.deepEqual(
            actionsOf(open).filter((action) => reference[action]?.resources.length !== 0),
            ["ssm:UpdateInstanceInformation"],
        );
    });

    it("make their conditions of keys that each of their actions knows", () => {
        for (const { Action, Condition = {}, Sid } of STATEMENTS) {
            const keys = Object.values(Condition).flatMap((condition) => Object.keys(condition));
            for (const key of keys.filter((each) => !each.startsWith("aws:")))
                for (const action of Action)
                    assert.ok(reference[action]?.conditions.includes(key), `${Sid}: ${action} knows ${key}`);
        }
        assert.ok(KEY.Statement.some(({ Condition }) => Condition?.StringEquals !== undefined));
    });
});

function actionsOf(statements: readonly Statement[]): readonly string[] {
    return [...new Set(statements.flatMap(({ Action }) => Action))].sort();
}
