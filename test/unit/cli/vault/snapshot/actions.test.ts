/** Tests that `portcullis snapshot prune`, `copy` and `verify` pass their options on to the bucket's checks. */
import { beforeEach, expect, test } from "@jest/globals";
import { copy, prune, verify } from "../../../../../cli/vault/snapshot/actions";
import { useScriptedServer } from "../../../provider/vault/scripted-server";
import { buildArchive, LOCATION, MemoryStore } from "../../../provider/vault/snapshot/fixture";
import { runAction } from "./run-action";

const s3 = useScriptedServer();
const buildFlags = () =>
    ({
        ...LOCATION,
        bucket: "backup",
        region: "eu-west-3",
        s3Endpoint: s3.plainAddress,
        json: true,
    }) as const;
const OLDEST = "20260101T000000Z-42";

beforeEach(async () => {
    const store = new MemoryStore();
    for (const day of [1, 2, 3]) store.addSnapshot(await buildArchive(), day);
    const contents = (await store.list("")).map(
        ({ key, size, lastModified }) =>
            `<Contents><Key>${key}</Key><Size>${size}</Size><LastModified>${lastModified.toISOString()}</LastModified></Contents>`,
    );
    s3.answer({ "GET backup/": Buffer.from(`<ListBucketResult>${contents.join("")}</ListBucketResult>`) });
    for (const [key, bytes] of store.objects) s3.answer({ [`GET backup/${key}`]: bytes });
});

test("prune --dry-run names what it would delete, and deletes nothing", async () => {
    expect(await runAction(() => prune({ ...buildFlags(), keepLast: 2, dryRun: true }))).toContain(
        `"wouldDelete":["${OLDEST}"]`,
    );
    expect(s3.listWrites()).toEqual([]);
});

test("verify fails for a changed snapshot", async () => {
    s3.answer({ [`GET backup/vault/${OLDEST}.snap`]: Buffer.from("damaged") });
    await expect(runAction(() => verify(OLDEST, buildFlags()))).rejects.toThrow(
        "does not match its manifest",
    );
});

test("copy refuses its source as the target, which it would prune", async () => {
    await expect(runAction(() => copy({ ...buildFlags(), toBucket: "backup", keepLast: 1 }))).rejects.toThrow(
        "name the same bucket",
    );
    expect(s3.listCalls()).toEqual([]);
});

test("copy prunes only the target", async () => {
    s3.answer({
        ...Object.fromEntries(
            Object.entries(s3.script).map(([call, answer]) => [call.replace(" backup/", " second/"), answer]),
        ),
        "POST second/": Buffer.from("<DeleteResult></DeleteResult>"),
    });
    await runAction(() => copy({ ...buildFlags(), toBucket: "second", keepLast: 2 }));
    expect(s3.listWrites()).toEqual([
        expect.stringContaining(" second/"),
        expect.stringContaining(" second/"),
    ]);
});
