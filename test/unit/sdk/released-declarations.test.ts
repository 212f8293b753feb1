/** An unchanged program declares what it did in its release, apart from the intended differences (ADR 73). */
import { basename } from "node:path";
import { afterEach, beforeEach, describe, expect, jest, test } from "@jest/globals";
import {
    OTHER_NODES,
    readDeclarations,
    surroundingsSchema,
} from "../../support/shared/releases/reference/declarations";
import {
    explainDifferences,
    type IntendedDifference,
} from "../../support/shared/releases/reference/differences";
import {
    listRecordedPrograms,
    readRecord,
    SURROUNDINGS_FILE,
} from "../../support/shared/releases/reference/record";
import { readRecordings } from "../../support/shared/releases/releases";

const LIMIT = 120_000;
/**
 * What differs on purpose. Each has an upgrade step in CHANGELOG.md. A path is "<type> <name> <option>", or
 * "<type> <name> inputs <property>". Nothing here excuses a deleted or renamed resource, and only `replacesNodes` new
 * Vault nodes.
 */
const INTENDED: readonly IntendedDifference[] = [
    {
        path: /^vault:jwt\/authBackendRole:\S+ \S+-role-jwt-\S+ inputs token(Type|NoDefaultPolicy|Ttl|MaxTtl)$/,
        reason: "Workloads get Vault's ordinary tokens.",
    },
    {
        path: /^kubernetes:batch\/v1:CronJob \S+-job inputs spec .+ containers 0 image$/,
        reason: "The snapshot jobs run on Node 26.",
    },
];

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
                INTENDED,
            );
            if (message !== undefined) throw new Error(message);
        },
        LIMIT,
    );
});

describe("an intended difference", () => {
    const ROLE = "aws:iam/role:Role main";
    const NODES = "aws:ec2/launchTemplate:LaunchTemplate main";
    const role = {
        parents: "Door",
        protect: true,
        additionalSecretOutputs: "key",
        inputs: { tags: "a", path: "/" },
    };
    const released = { [ROLE]: role, [NODES]: { inputs: { userData: "a" } } };
    const explain = (changed: object, path: RegExp) =>
        explainDifferences(released, { ...released, ...changed }, [{ path, reason: "A safer default." }]);

    test("excuses the property that it names, and no other", () => {
        const changed = { [ROLE]: { ...role, inputs: { tags: "b", path: "/" } } };
        expect(explain(changed, /:Role main inputs tags$/)).toBeUndefined();
        expect(explain(changed, /:Role main inputs path$/)).toMatch("updates or replaces a resource");
    });

    test("excuses new nodes only if it says that it replaces them", () => {
        const changed = { [NODES]: { inputs: { userData: "b" } } };
        expect(explain(changed, /./)).toMatch("replaces every user's Vault nodes");
        const intended = { path: /userData$/, reason: "A safer service.", replacesNodes: true } as const;
        expect(explainDifferences(released, { ...released, ...changed }, [intended])).toBeUndefined();
    });

    test.each([
        ["deletes a resource from", { [ROLE]: undefined }],
        ["under another URN", { [ROLE]: { ...role, parents: "Gate" } }],
        ["that it protected", { [ROLE]: { ...role, protect: undefined } }],
        ["in plaintext", { [ROLE]: { ...role, additionalSecretOutputs: "" } }],
    ])("never excuses a change that says: %s", (effect, changed) => {
        expect(explain(changed, /./)).toMatch(effect);
    });
});
