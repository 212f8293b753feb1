/** Tests what `status --live` says of a backup's snapshots and drills, whatever else its folder has. */
import { beforeAll, expect, test } from "@jest/globals";
import type { ExportedResource } from "../../../../../provider/engine/state/exported-state";
import { exportBackup } from "../../../../support/vault/snapshot/backup-state";
import { runChecks } from "../../../../support/status/findings";
import { useScriptedServer } from "../../../provider/vault/scripted-server";
import type { MemoryStore } from "../../../provider/vault/snapshot/fixture";
import { fillFolder, idOf, PROD, recordDrill, STAGING } from "../../../workloads/vault/snapshot-jobs/folder";

const savedBy = "backup-project-prod";
const ORIGINS = {
    o: { clusterId: "prod", isOld: true },
    z: { clusterId: "staging", isOld: true },
    P: { ...PROD, savedBy },
    N: { ...PROD, savedBy, clusterId: "new" },
    S: { ...STAGING, savedBy: "backup-project-staging" },
    p: PROD,
    s: STAGING,
};
const s3 = useScriptedServer();
let resources: readonly ExportedResource[];

beforeAll(async () => {
    resources = await exportBackup("prod", { bucketName: "backups", clusterName: "vault" });
});

/** Checks the bucket on the fourth of January, and returns the findings for the snapshots and for the drills. */
async function check(store: MemoryStore, state = resources): Promise<string[]> {
    const contents = (await store.list("")).map(
        ({ key, size, lastModified }) =>
            `<Contents><Key>${key}</Key><Size>${size}</Size><LastModified>${lastModified.toISOString()}</LastModified></Contents>`,
    );
    s3.answer({ "GET backups/": Buffer.from(`<ListBucketResult>${contents.join("")}</ListBucketResult>`) });
    for (const [key, bytes] of store.objects) s3.answer({ [`GET backups/${key}`]: bytes });
    const environment = {
        AWS_ACCESS_KEY_ID: "test",
        AWS_SECRET_ACCESS_KEY: "test",
        PORTCULLIS_SNAPSHOT_S3_ENDPOINT: s3.plainAddress,
    };
    const findings = await runChecks(state, environment, { now: new Date("2026-01-04T12:00:00Z") });
    return ["backup snapshot", "backup restore"].map((key) => {
        const { state = "", text = "" } = findings.get(key) ?? {};
        return `${state}: ${text}`;
    });
}

test.each([
    ["SSSP", `ok: The newest snapshot, ${idOf(4)}`],
    ["PSSS", `attention: The newest snapshot, ${idOf(1)}`],
    ["SSSS", "attention: The bucket has no snapshot of this backup"],
    ["ssss", "attention: The bucket has no snapshot of this backup"],
    ["zzzz", "attention: The bucket has no snapshot of this backup"],
    ["PPPN", `attention: Vault was initialised again.* ${idOf(3)} of the cluster prod`],
    ["PPNP", `ok: The newest snapshot, ${idOf(4)}`],
])("after the saves %s: %s", async (history, finding) => {
    expect((await check(await fillFolder(history, ORIGINS)))[0]).toMatch(new RegExp(`^${finding}`));
});

test.each([
    ["oooo", `ok: The newest snapshot, ${idOf(4)}`],
    ["ozzz", "attention: The folder has 2 series"],
])("a job of 0.6.0, which has no name, is judged by the whole folder after %s", async (history, finding) => {
    const unnamed = JSON.parse(
        JSON.stringify(resources).replaceAll(`"${savedBy}"`, '""'),
    ) as typeof resources;
    expect((await check(await fillFolder(history, ORIGINS), unnamed))[0]).toMatch(finding);
});

test.each<[string, string, string]>([
    ["PPPP", "3 passed", `ok: The snapshot ${idOf(3)}`],
    ["PPPP", "4 failed, 3 passed", `attention: The drill of ${idOf(4)} failed .* ${idOf(3)} was restored`],
    ["PPPP", "4 passed, 3 failed", `ok: The snapshot ${idOf(4)}`],
    ["PPPP", "4 failed, 4 passed", `ok: The snapshot ${idOf(4)}`],
    ["PPPP", "4 passed, 4 failed", `attention: The drill of ${idOf(4)} failed`],
    ["PPPP", "9 passed", "unknown: No drill"],
    ["PPPS", "4 passed", "unknown: No drill"],
    ["PPPS", "3 passed, 4 failed", "ok: "],
    ["PPPN", "4 passed", "attention: Vault was initialised again"],
])("after the saves %s and the drills %s: %s", async (history, drills, finding) => {
    const store = await fillFolder(history, ORIGINS);
    for (const drill of drills.split(", "))
        await recordDrill(store, Number.parseInt(drill), drill.endsWith("passed") ? "passed" : "failed");
    expect((await check(store))[1]).toMatch(new RegExp(`^${finding}`));
});

test("a damaged snapshot after the last that passed needs attention, although a later one is whole", async () => {
    const store = await fillFolder("PPPP", ORIGINS);
    store.objects.set(`vault/${idOf(3)}.snap`, Buffer.of());
    await recordDrill(store, 2, "passed");
    expect((await check(store))[1]).toMatch(`attention: The snapshot ${idOf(3)} does not match`);
    await recordDrill(store, 4, "passed");
    expect((await check(store))[1]).toMatch(/^ok/);
});

test.each<[string, string, (archive: Buffer) => Buffer, string]>([
    ["its archive was written again", `${idOf(3)}.snap`, (archive) => archive, "unknown: No drill"],
    ["a newer archive is empty", `${idOf(4)}.snap`, () => Buffer.of(), "attention: .* was changed"],
    [
        "a newer receipt is damaged",
        `${idOf(4)}.snap.drill.json`,
        () => Buffer.of(1),
        "attention: The receipt",
    ],
])("a passed drill is not enough if %s", async (_title, name, change, finding) => {
    const store = await fillFolder("PPPP", ORIGINS);
    await recordDrill(store, 3, "passed");
    const content = change(store.objects.get(`vault/${name}`) ?? Buffer.of());
    store.objects.delete(`vault/${name}`);
    store.objects.set(`vault/${name}`, content);
    expect((await check(store))[1]).toMatch(new RegExp(`^${finding}`));
});
