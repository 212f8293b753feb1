/** The objects of VaultBackup that are of kinds of others, held against the definitions of External Secrets and of the Prometheus Operator. */
import assert from "node:assert/strict";
import { before, describe, it } from "mocha";
import { buildExternalSecretSpec } from "../../../../components/vault/vault-backup/jobs/auth";
import { buildPrometheusRule } from "../../../../components/kubernetes/alerts";
import { buildBackupAlertGroups } from "../../../../components/vault/vault-backup/alerts";
import { buildObjectNames } from "../../../../components/vault/vault-backup/jobs/names";
import { backupValidator, type Validate } from "../../../support/kubernetes/crds";
import {
    APP_ROLE,
    DRILL,
    parseExternalRole,
    resolveSettings,
} from "../../../support/vault/snapshot/backup-arguments";
import { foundOrSkip } from "../../../support/shared/skip";

describe("the objects of VaultBackup", function () {
    let validate: Validate;
    const names = buildObjectNames({ name: "backup" }, "0123456789");
    const secret = {
        apiVersion: "external-secrets.io/v1",
        kind: "ExternalSecret",
        metadata: { name: names.secret, namespace: "vault" },
        spec: buildExternalSecretSpec(parseExternalRole(APP_ROLE), names.secret),
    };
    const alerts = buildPrometheusRule(
        { name: names.alerts, namespace: "vault" },
        { ruleLabels: { release: "prometheus" } },
        buildBackupAlertGroups(resolveSettings({ drill: DRILL }), names, {}),
    );

    before(async function () {
        const found = foundOrSkip(this, await backupValidator());
        validate = found.validate;
    });

    it("are taken", () => {
        assert.deepEqual(validate(secret), []);
        assert.deepEqual(validate({ ...alerts }), []);
    });

    it("would not be taken with a field too many, or of another form", () => {
        const spec = { ...secret.spec, refresh: "1h" };
        assert.deepEqual(validate({ ...secret, spec }), [
            "/spec: must NOT have additional properties (refresh)",
        ]);
        assert.deepEqual(validate({ ...alerts, spec: { groups: [{ rules: [] }] } }), [
            "/spec/groups/0: must have required property 'name'",
        ]);
    });
});
