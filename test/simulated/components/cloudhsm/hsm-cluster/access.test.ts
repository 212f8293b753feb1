/** Tests on the simulated engine which changes of HsmCluster's clients are shown and which are refused. */
import { X509Certificate } from "node:crypto";
import { afterAll, describe, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { describeClusterAccess } from "../../../../../components/cloudhsm/hsm-cluster/access";
import type { HsmClusterArgs } from "../../../../../components/cloudhsm/hsm-cluster/args";
import { HsmCluster } from "../../../../../components/cloudhsm/hsm-cluster/hsm-cluster";
import { simulate, type State } from "../../../../support/shared/ordinary/simulate";
import { ceremony, LEAST } from "../../../../unit/components/cloudhsm/hsm-cluster/fixture";

// Pulumi's marker of an unknown value, which its types leave out.
const { unknown } = pulumi as unknown as { readonly unknown: string };
type Change = () => Partial<HsmClusterArgs>;

const spies = (["log", "warn"] as const).map((level) =>
    jest.spyOn(console, level).mockImplementation(() => undefined),
);
afterAll(() => {
    jest.restoreAllMocks();
});

async function run(state: State, change: Change = () => ({}), isPreview = false) {
    for (const spy of spies) spy.mockClear();
    const program = (): void => {
        new HsmCluster("keys", {
            ...LEAST,
            clientSecurityGroupIds: { runner: "sg-0a", app: "sg-0b" },
            ...change(),
        });
    };
    const functions = {
        "aws:cloudhsmv2/getCluster:getCluster": { clusterState: "UNINITIALIZED", clusterCertificates: [{}] },
    };
    const result = await simulate(state, program, { isPreview, functions });
    const printed = spies.flatMap((spy) => spy.mock.calls.flat()).join("\n");
    return { ...result, refusal: result.refusal?.replace(/\s+/g, " "), printed };
}

const clients =
    (clientSecurityGroupIds: Record<string, string>, ...protect: string[]): Change =>
    () => ({ clientSecurityGroupIds, protect });
const isRecord = (urn: string): boolean => urn.endsWith("::keys-access");

describe.each([
    ["with a record", (state: State) => state],
    [
        "of an older release",
        (state: State) => new Map([...state].filter(([urn]) => !/::keys-(access|attempt)$/.test(urn))),
    ],
])("a stack %s", (_name, prepare) => {
    let deployed: State | undefined;
    const preview = async (change: Change) =>
        run((deployed ??= prepare((await run(new Map())).state)), change, true);

    test.each<[string, Change]>([
        ["no change", () => ({ protect: ["runner", "sg-0b"] })],
        ["a renamed label", clients({ app: "sg-0b", pipeline: "sg-0a" }, "pipeline")],
    ])("prints no table for %s", async (_change, change) => {
        const { refusal, printed } = await preview(change);
        expect(refusal).toBeUndefined();
        expect(printed).not.toContain("Who gets in");
    });

    test.each<[string, Change, RegExp]>([
        [
            "a new client",
            clients({ runner: "sg-0a", app: "sg-0b", batch: "sg-0c" }),
            /\+ batch: from the security group sg-0c/,
        ],
        ["a removed client", clients({ runner: "sg-0a" }, "runner"), /- app: /],
        [
            "an unknown group",
            () => ({ clientSecurityGroupIds: { runner: pulumi.output(unknown) } }),
            /might lock everybody out.*clientSecurityGroupIds\["runner"\]/,
        ],
    ])("shows %s", async (_change, change, table) => {
        expect(await preview(change)).toMatchObject({
            refusal: undefined,
            printed: expect.stringMatching(table),
        });
    });

    test.each<[string, Change, string]>([
        ["no clients", clients({}), "everybody"],
        ["other groups", clients({ runner: "sg-0c", app: "sg-0d" }), "everybody"],
        [
            "another group for a protected label",
            clients({ runner: "sg-0c", app: "sg-0b" }, "runner"),
            "runner",
        ],
    ])("refuses %s, until allowLockout confirms it", async (_change, change, who) => {
        const { refusal = "" } = await preview(change);
        expect(refusal).toContain(`would lock out ${who}.`);
        const allowLockout = /allowLockout: "(.+?)"/.exec(refusal)?.[1] ?? "";
        const confirmed = await preview(() => ({ ...change(), allowLockout }));
        expect([confirmed.refusal, confirmed.errors]).toEqual([undefined, []]);
    });

    test.each<[string, Change, RegExp]>([
        [
            "the removal of a protected ID",
            clients({ runner: "sg-0a" }, "sg-0b"),
            /leave sg-0b out of `protect`/,
        ],
        [
            "a malformed output, as malformed",
            () => ({ clientSecurityGroupIds: { runner: pulumi.output("vpc-1") } }),
            /Invalid security group ID/,
        ],
    ])("refuses %s", async (_change, change, refusal) => {
        expect((await preview(change)).refusal).toMatch(refusal);
    });
});

test("a client that only a failed deployment added does not count as one who gets in", async () => {
    const { state: finished } = await run(new Map());
    const { state: changed } = await run(finished, clients({ runner: "sg-0a", batch: "sg-0c" }));
    const failed = new Map([...changed, ...[...finished].filter(([urn]) => isRecord(urn))]);
    expect((await run(failed, clients({ batch: "sg-0c" }))).refusal).toContain("would lock out everybody");
    expect((await run(changed, clients({ batch: "sg-0c" }))).refusal).toBeUndefined();
});

test("the cluster's certificate and each authority above it expire", () => {
    const { issuer, intermediates, belowIntermediates } = ceremony();
    const [cluster = "", first = "", second = ""] = [belowIntermediates[1], ...intermediates];
    const { expiries } = describeClusterAccess("keys", {}, { cluster, authority: issuer + first + second });
    const end = (pem: string): string => new Date(new X509Certificate(pem).validTo).toISOString();
    expect(expiries.map(({ what, at }) => [what, at])).toEqual([
        ['the certificate of HsmCluster "keys"', end(cluster)],
        ['the authority "ca2" of HsmCluster "keys"', end(second)],
        ['the authority "ca1" of HsmCluster "keys"', end(first)],
        ['the authority "HSM" of HsmCluster "keys"', end(issuer)],
    ]);
});
