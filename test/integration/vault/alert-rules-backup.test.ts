/** The alerts of VaultBackup on time series: when they fire, by Prometheus' own checker. */
import assert from "node:assert/strict";
import { before, describe, it } from "mocha";
import { buildBackupAlertGroups } from "../../../components/vault/vault-backup/alerts";
import { buildObjectNames } from "../../../components/vault/vault-backup/jobs/names";
import { alertChecker, type AlertChecker, type Scene } from "../../support/vault/alert-scenes";
import { foundOrSkip } from "../../support/shared/skip";
import { DRILL, resolveSettings } from "../../support/vault/snapshot/backup-arguments";

const SUCCESS = "kube_cronjob_status_last_successful_time";
/** Succeeded ten minutes after the beginning, and never again. */
const ONCE = "600+0x2000";
/** Succeeded just now, whenever it is looked at. */
const ALWAYS = "0+600x2000";

/** Series of the jobs by their last success, and of a job of the same name elsewhere. */
function jobs(
    by: Readonly<Partial<Record<"save" | "prune" | "drill", string>>>,
    labelled: (cronjob: string) => string = (cronjob) => `namespace="vault",cronjob="${cronjob}"`,
): Scene["series"] {
    const series = { save: ALWAYS, prune: ALWAYS, drill: ALWAYS, ...by };
    const told = Object.entries(series).flatMap(([job, values]): readonly [string, string][] => [
        [`${SUCCESS}{${labelled(`backup-${job}`)}}`, values],
        [`${SUCCESS}{namespace="other",cronjob="backup-${job}"}`, ALWAYS],
    ]);
    return Object.fromEntries(told);
}

/** As a monitor that does not honour labels has it. */
const exported = (cronjob: string): string =>
    `namespace="monitoring",exported_namespace="vault",cronjob="${cronjob}"`;

describe("the alerts of VaultBackup", function () {
    let checker: AlertChecker;
    const names = buildObjectNames({ name: "backup" }, "0123456789");
    const groups = buildBackupAlertGroups(resolveSettings({ drill: DRILL }), names, {});

    before(async function () {
        checker = foundOrSkip(this, await alertChecker());
    });

    it("are rules as Prometheus has them", async () => {
        assert.equal(await checker.check(groups), "");
    });

    const SAVED = "No snapshot of Vault's cluster backup was saved for 1d 4h 20m 0s.";
    const scenes: readonly (readonly [string, Scene])[] = [
        ["silent while all jobs succeed", { series: jobs({}), at: "30h", firing: {} }],
        [
            "silent as long as the last save may be ago: a day, its time, and two hours",
            { series: jobs({ save: ONCE }), at: "28h10m", firing: {} },
        ],
        [
            "heard once it is longer ago",
            { series: jobs({ save: ONCE }), at: "28h30m", firing: { VaultBackupTooOld: SAVED } },
        ],
        [
            "the same where the monitor puts the exporter's namespace before the jobs'",
            { series: jobs({ save: ONCE }, exported), at: "28h30m", firing: { VaultBackupTooOld: SAVED } },
        ],
        ["silent there too while all is well", { series: jobs({}, exported), at: "30h", firing: {} }],
        [
            "heard of a prune after a day, its time, and two hours",
            {
                series: jobs({ prune: ONCE }),
                at: "27h",
                firing: {
                    VaultBackupPruneTooOld:
                        "Old snapshots of Vault's cluster backup were not deleted for 1d 2h 50m 0s.",
                },
            },
        ],
        ["silent of a prune until then", { series: jobs({ prune: ONCE }), at: "26h40m", firing: {} }],
        [
            "heard of a drill after a week, its time, and two hours",
            {
                series: jobs({ drill: ONCE }),
                at: "173h30m",
                firing: {
                    VaultRestoreDrillTooOld:
                        "No snapshot of Vault's cluster backup has passed a restore drill for 7d 5h 20m 0s.",
                },
            },
        ],
        ["silent of a drill until then", { series: jobs({ drill: ONCE }), at: "173h10m", firing: {} }],
        ["silent of a new backup until its jobs had their time", { series: {}, at: "26h20m", firing: {} }],
        [
            "heard of jobs that never succeeded once they had it",
            {
                series: {},
                at: "8d",
                firing: {
                    VaultBackupUnknown: "No snapshot of Vault's cluster backup is known to have been saved.",
                    VaultBackupPruneUnknown:
                        "Old snapshots of Vault's cluster backup are not known to have been deleted.",
                    VaultRestoreDrillUnknown:
                        "No snapshot of Vault's cluster backup is known to have passed a restore drill.",
                },
            },
        ],
    ];
    for (const [what, scene] of scenes) {
        it(`are ${what}`, async () => {
            assert.equal(await checker.play(groups, scene), "");
        });
    }
});
