/** Tests which names a Kubernetes resource claims, and which objects in the cluster stand in its way. */
import { expect, test } from "@jest/globals";
import { coversClaim, listClaims, type Claim } from "../../../../../components/shared/kubernetes/claims";
import { findConflict, type LiveObject } from "../../../../../components/shared/kubernetes/conflicts";
import { UNKNOWN } from "../../../../../provider/engine/resource";

const metadata = { name: "edge", namespace: "shop" };

test("a Certificate claims its Secret, and a Helm release its record", () => {
    const certificate = { metadata, spec: { secretName: "tls" } };
    expect(listClaims("kubernetes:cert-manager.io/v1:Certificate", certificate)).toEqual([
        { writer: "provider", kind: "Certificate", group: "cert-manager.io", ...metadata },
        { writer: "cert-manager", kind: "Secret", group: "", name: "tls", namespace: "shop" },
    ]);
    expect(listClaims("kubernetes:helm.sh/v3:Release", metadata)).toMatchObject([
        { writer: "helm", ...metadata },
    ]);
});

const claimConfigMaps = (namespaceSelector?: object) =>
    listClaims("kubernetes:trust.cert-manager.io/v1alpha1:Bundle", {
        metadata,
        spec: { target: { namespaceSelector } },
    }).slice(1);
const named = (...values: unknown[]) => ({ matchExpressions: [{ values }] });
const WEB = { matchLabels: { team: "web" } };

test.each([
    [undefined, [{ labels: [] }]],
    [
        { ...WEB, ...named("shop", "blog") },
        [{ namespace: "shop", labels: ["team=web"] }, { namespace: "blog" }],
    ],
    [{ matchLabels: { team: UNKNOWN } }, []],
])("a Bundle with the selector %j claims the ConfigMaps %j", (selector, expected) => {
    expect(claimConfigMaps(selector)).toMatchObject(expected);
});

test.each([
    [{}, named("shop"), [true]],
    [{}, WEB, [true]],
    [WEB, {}, [false]],
    [named("shop"), {}, [false]],
    [named("shop"), named("shop", "blog"), [true, false]],
    [WEB, { matchLabels: { team: "data" } }, [false]],
])("a Bundle that goes from %j to %j has these ConfigMaps already: %j", (last, next, expected) => {
    const deployed = claimConfigMaps(last);
    const covered = claimConfigMaps(next).map((claim) => deployed.some((each) => coversClaim(each, claim)));
    expect(covered).toEqual(expected);
});

test.each<[Claim["writer"], Partial<LiveObject>, boolean, boolean | undefined]>([
    ["provider", { managers: "kubectl" }, false, true],
    ["provider", { managers: "kubectl" }, true, false],
    ["provider", { managers: "pulumi-kubernetes-1a2b traefik" }, false, false],
    ["helm", {}, false, false],
    ["cert-manager", { certificate: "edge" }, false, undefined],
    ["cert-manager", { certificate: "theirs" }, true, true],
    ["trust-manager", { bundle: "edge" }, false, undefined],
    ["trust-manager", { managers: "pulumi-kubernetes" }, true, true],
])("%s meets %j, with upserts %p: refused is %p", (writer, marks, upserts, isRefused) => {
    const live = { ...metadata, certificate: "", bundle: "", managers: "", owners: "", ...marks };
    expect(findConflict({ ...metadata, writer, kind: "Secret", group: "" }, live, upserts)?.isRefused).toBe(
        isRefused,
    );
});

test("a Certificate is only taken over once it has no owner", () => {
    const claim = { ...metadata, writer: "provider", kind: "Certificate", group: "cert-manager.io" } as const;
    const meet = (owners: string) =>
        findConflict(claim, { ...metadata, certificate: "", bundle: "", managers: "", owners }, true);
    expect(meet("Gateway")).toEqual({
        isRefused: true,
        message: expect.stringContaining("kubectl patch certificate edge -n shop"),
    });
    expect(meet("")?.isRefused).toBe(false);
});
