/** Where HSMs go, and which changes of a deployed cluster are refused. */
import { expect, test } from "@jest/globals";
import {
    assumeDeployedSubnets,
    findDestructiveChanges,
    placeHsms,
} from "../../../../../components/cloudhsm/hsm-cluster/deployed";
import type { ClusterPlan } from "../../../../../components/cloudhsm/hsm-cluster/plan";

const hsmsIn = (...subnets: string[]) =>
    subnets.map((subnetId, index) => ({ suffix: `hsm-${index + 1}`, outputs: { subnetId } }));

test("new HSMs go to the subnets in turn", () => {
    expect(placeHsms(5, ["a", "b"], [])).toEqual([0, 1, 0, 1, 0]);
    expect(placeHsms(2, [undefined, undefined], [])).toEqual([0, 1]);
});

test("deployed HSMs stay in their subnets, and new ones go to the least used", () => {
    expect(placeHsms(4, ["b", "a", "c"], hsmsIn("a", "b"))).toEqual([1, 0, 2, 0]);
    expect(placeHsms(2, ["b", "a"], hsmsIn("a"))).toEqual([1, 0]);
    expect(placeHsms(2, ["b", "a"], hsmsIn("a", "b").slice(1))).toEqual([1, 0]);
});

const signed = { cluster: "cluster", authority: "root\n" };
const ACTIVE: ClusterPlan = { stage: "active", hsmCount: 3, keyStoreName: "store", signed, warnings: [] };
const CHILDREN = [
    { suffix: "cluster", outputs: { subnetIds: ["a", "b"] } },
    { suffix: "key-store", outputs: { trustAnchorCertificate: "root\n" } },
    ...hsmsIn("a", "b", "a"),
];

test.each<[Partial<ClusterPlan>, (string | undefined)[], string[]]>([
    [{ hsmCount: 2 }, ["b", "a"], []],
    [{}, ["b", undefined], []],
    [{}, ["a", "b", undefined], ["subnetIds"]],
    [{ hsmCount: 1, keyStoreName: undefined }, ["a", "c"], ["subnetIds", "hsmCount", "customKeyStore"]],
    [{ stage: "signed" }, ["a", "b"], ["activated"]],
    [{ stage: "requested", signed: undefined }, ["a", "b"], ["signed"]],
    [{ signed: { ...signed, authority: "other" } }, ["a", "b"], ["signed.authority"]],
])("the change %j with the subnets %j is refused for %j", (change, subnets, properties) => {
    const failures = findDestructiveChanges({ ...ACTIVE, ...change }, subnets, CHILDREN);
    expect(failures.map(({ property }) => property)).toEqual(properties);
    expect(findDestructiveChanges({ ...ACTIVE, ...change }, subnets, [])).toEqual([]);
});

test("a cluster with one HSM keeps `signed` once it is active, for what `whenActive` declares", () => {
    const plan: ClusterPlan = { ...ACTIVE, stage: "requested", signed: undefined };
    expect(findDestructiveChanges(plan, ["a"], hsmsIn("a"), "active")).toMatchObject([
        { property: "signed" },
    ]);
    expect(findDestructiveChanges(plan, ["a"], hsmsIn("a"), "signed")).toEqual([]);
});

test("a subnet that a preview does not know is taken for the deployed one that is not listed", () => {
    expect(assumeDeployedSubnets([undefined, "a"], CHILDREN)).toEqual(["b", "a"]);
    expect(assumeDeployedSubnets([undefined, "a"], [])).toEqual([undefined, "a"]);
});
