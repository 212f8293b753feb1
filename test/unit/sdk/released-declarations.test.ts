/** An unchanged program declares today what it did in its release, so that an upgrade is no event (ADR 73). */
import { basename } from "node:path";
import { afterEach, beforeEach, describe, jest, test } from "@jest/globals";
import {
    OTHER_NODES,
    readDeclarations,
    surroundingsSchema,
} from "../../support/shared/releases/reference/declarations";
import { explainDifferences } from "../../support/shared/releases/reference/differences";
import {
    listRecordedPrograms,
    readRecord,
    SURROUNDINGS_FILE,
} from "../../support/shared/releases/reference/record";
import { readRecordings } from "../../support/shared/releases/releases";

const LIMIT = 120_000;
/** What 0.6.0 has changed, as its upgrade notes say. Its own record holds the new values. */
const CHANGED_IN_0_6 = [
    /:LaunchTemplate \S+ inputs (tagSpecifications|userData packedDigest)/,
    /:LaunchTemplate \S+ inputs userData files \S+\/((portcullis-boot|openbao|vault)\.service|aws\.py|server\.hcl) /,
    /:SecretVersion \S+-service-version inputs secretString/,
    /:NodeRelease \S+ inputs content$/,
    /:CronJob \S+ inputs .* (activeDeadlineSeconds|containers 0 image)$/,
    /:PrometheusRule (?!vault-monitoring)\S+ inputs .* rules \d+ (expr|for)$/,
];
const EXCUSED: Readonly<Record<string, readonly RegExp[]>> = {
    "0.4.0": CHANGED_IN_0_6,
    "0.5.0": CHANGED_IN_0_6,
};

beforeEach(() => {
    for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockReturnValue();
});
afterEach(() => void jest.restoreAllMocks());

describe.each(readRecordings(SURROUNDINGS_FILE, surroundingsSchema))("release $name", (release) => {
    const cases = listRecordedPrograms(release).flatMap((file) => {
        const program = basename(file);
        // Users run the build, which has its own copies of the nodes' Python files, `yaml` and `fflate`.
        const origins = program === OTHER_NODES ? (["sources", "dist"] as const) : (["sources"] as const);
        return origins.map((from) => ({ file, program, from }));
    });

    test.each(cases)(
        "$program, run on $from, declares what it did then",
        async ({ file, from }) => {
            const message = explainDifferences(
                readRecord(file),
                await readDeclarations(file, release, from),
                EXCUSED[release.name],
            );
            if (message !== undefined) throw new Error(message);
        },
        LIMIT,
    );
});
