/** VaultCluster's ranges as outputs, on the simulated engine: known, secret, and unknown in a preview. */
import { setTimeout as sleep } from "node:timers/promises";
import { beforeAll, describe, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { VaultCluster } from "../../../../../../components/vault/vault-cluster/vault-cluster";
import { describeSteps, findCollisions } from "../../../../../support/shared/ordinary/rules";
import { simulate, type Run, type State } from "../../../../../support/shared/ordinary/simulate";
import {
    CLUSTER,
    clusterArgs,
    tlsFiles,
    type TlsFixture,
} from "../../../../../support/vault/cluster/cluster-arguments";
import { declare } from "../../../../../unit/components/vault/vault-cluster/declare";

type Ranges = pulumi.Input<pulumi.Input<string>[]>;

const [A, B, C] = ["10.71.0.0/16", "10.72.0.0/16", "10.73.0.0/16"] as const;
const assumeReachable = ["kms", "secretsmanager", "ec2", "autoscaling", "logs"];
// The cast is safe: the SDK's marker stands for a value of any type.
const unknown = () => pulumi.output(pulumi.unknown as string);

let tls: TlsFixture;
let plain: State;
beforeAll(async () => {
    tls = await tlsFiles();
    plain = (await run(new Map(), () => [A, B])).state;
}, 60_000);

/** Runs a program that has the ranges in all three arguments, and collects what it prints. */
async function run(
    state: State,
    ranges: () => Ranges,
    { isPreview = false, protect = false, lateMs = 0 } = {},
) {
    const lines: string[] = [];
    const spies = (["info", "warn"] as const).map((level) =>
        jest.spyOn(pulumi.log, level).mockImplementation((text) => Promise.resolve(void lines.push(text))),
    );
    const program = (): void => {
        const cidrs = ranges();
        const egressCidrs =
            lateMs === 0 ? cidrs : pulumi.output(sleep(lateMs, 0)).apply(() => pulumi.output(cidrs));
        new VaultCluster(
            CLUSTER,
            { ...clusterArgs(tls), clients: { cidrs }, telemetry: { cidrs }, egressCidrs, assumeReachable },
            { protect },
        );
    };
    const result = await simulate(state, program, { isPreview });
    for (const spy of spies) spy.mockRestore();
    return { ...result, printed: lines.join("\n") };
}

const listRules = (state: State) => [...state.values()].filter(({ inputs }) => "cidrIpv4" in inputs);
const findChild = (state: State, suffix: string) =>
    [...state.values()].find(({ name }) => name === `${CLUSTER}-${suffix}`);

function listRuleOperations({ steps, refusal }: Run): string[] {
    expect(refusal).toBeUndefined();
    return steps
        .filter(({ resource }) => "cidrIpv4" in resource.inputs)
        .map(({ operation }) => operation)
        .sort();
}

describe.each<[string, (cidrs: string[]) => Ranges]>([
    ["items", (cidrs) => cidrs.map((cidr) => pulumi.output(cidr))],
    ["a list", (cidrs) => pulumi.output(cidrs)],
    ["a secret list", (cidrs) => pulumi.secret(cidrs)],
    [
        "a secret beside a plain range",
        (cidrs) => cidrs.map((cidr) => (cidr === A ? cidr : pulumi.secret(cidr))),
    ],
])("outputs as %s", (_title, wrap) => {
    test("keep the rules of plain ranges, in any order, and the reverse", async () => {
        const { state } = await run(new Map(), () => wrap([A, B]));
        for (const result of [await run(plain, () => wrap([B, A])), await run(state, () => [B, A])]) {
            expect(listRuleOperations(result).filter((operation) => operation !== "update")).toEqual([]);
            expect(listRules(result.state)).toHaveLength(6);
        }
        const reordered = await run(state, () => wrap([B, A]));
        expect(listRuleOperations(reordered)).toEqual([]);
        expect(describeSteps(reordered.steps)).toEqual([]);
        expect(reordered.printed).not.toContain("did not finish");

        const moved = await run(state, () => wrap([C, A]));
        expect(listRuleOperations(moved).join()).toBe("create,create,create,delete,delete,delete");
        expect(findCollisions(moved)).toEqual([]);
    }, 60_000);

    test.each([
        [[C], /lock out everybody/],
        [[A, "0.0.0.0/0"], /clients\.cidrs\[1\]: This is every address/],
        [[B, B], /clients\.cidrs: Contains a duplicate/],
        [[], /clients: Must not be empty/],
    ])("are refused with %j", async (cidrs, refusal) => {
        expect((await run(plain, () => wrap(cidrs))).refusal).toMatch(refusal);
    });
});

test("a secret range is in no URN and no message", async () => {
    const { state, printed } = await run(plain, () => pulumi.secret([A, C]));
    expect(listRules(state)).toHaveLength(6);
    expect([...state.keys()].join()).not.toContain("10.7");
    expect(printed).not.toContain(C);
    const { refusal } = await run(plain, () => [A, pulumi.secret("10.73.0.1/16")]);
    expect(refusal).toContain("does not begin with the first address");
    expect(refusal).not.toContain("10.73");
});

test("rules that are declared late count as grants, and come before the nodes and the record", async () => {
    const { state } = await run(new Map(), () => pulumi.output([A]), { lateMs: 1_000 });
    expect(listRules(state)).toHaveLength(3);
    for (const { urn, name } of listRules(state)) {
        expect(findChild(state, "attempt")?.outputs.grants).toContain(name.slice(CLUSTER.length + 1));
        for (const suffix of ["group", "access"])
            expect(findChild(state, suffix)?.dependencies).toContain(urn);
    }
}, 60_000);

describe.each<[string, () => Ranges]>([
    ["items", () => [unknown(), unknown()]],
    ["list", () => unknown().apply((cidr) => [cidr])],
])("a preview with unknown %s", (_title, ranges) => {
    test("names the arguments, and deletes no protected rule", async () => {
        const { state } = await run(plain, () => [A, B], { protect: true });
        const preview = await run(state, ranges, { isPreview: true, protect: true });
        expect(preview.errors).toEqual([]);
        expect(listRuleOperations(preview)).toEqual(Array.from({ length: 6 }, () => "update"));
        expect(preview.printed).toMatch(/might lock everybody out.*`clients\.cidrs`/);
        expect(preview.printed).toContain("Not known yet: egressCidrs and telemetry.");
    });

    test("shows a new cluster's rules under the names that they will have", async () => {
        const planned = listRules((await run(new Map(), ranges, { isPreview: true })).state);
        const { state } = await run(new Map(), () => pulumi.output([A, B]));
        expect(planned.length).toBeGreaterThanOrEqual(3);
        expect(planned.filter(({ urn }) => !state.has(urn))).toEqual([]);
    });
});

test("Pulumi's usual mocks get the rules too", async () => {
    const { inputs } = await declare(tls, { clients: { cidrs: pulumi.output([A]) } });
    expect(inputs("balancer-from-output#1").cidrIpv4).toBe(A);
});
