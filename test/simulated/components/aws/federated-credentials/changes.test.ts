/** Tests the changes to a deployed FederatedCredentials that would delete a role, a policy or the provider. */
import { setTimeout } from "node:timers/promises";
import { beforeAll, expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { FederatedCredentials, type FederatedCredentialsArgs } from "../../../../../sdk/aws";
import { metadataOf } from "../../../../support/aws/sign-in/saml-metadata";
import { makeHolders } from "../../../../support/shared/holders";
import { deployWatched, useSilentConsole, type WatchedStack } from "../watched-stack";

useSilentConsole();

const READ = "arn:aws:iam::aws:policy/ReadOnlyAccess";
const BILLING = "arn:aws:iam::aws:policy/job-function/Billing";
const reader = { managedPolicies: { read: READ, bills: BILLING } };
const [DEV, PROD] = ["111111111111", "222222222222"];

type Change = Partial<FederatedCredentialsArgs>;
const withTargets = (targets: Record<string, pulumi.Input<string>>): Change => ({
    guard: { breakGlass: ["arn:aws:iam::*:role/break-glass"], targets },
});
const withPolicies = (managedPolicies: Record<string, pulumi.Input<string>>): Change => ({
    roles: { admin: {}, reader: { managedPolicies } },
});

let metadata: string;
let deployed: WatchedStack;
const declare =
    (change: Change = {}, name = "sso") =>
    () => {
        const args = {
            saml: { metadata },
            roles: { admin: {}, reader },
            ...withTargets({ dev: DEV, prod: PROD }),
            ...change,
        };
        new FederatedCredentials(name, args, { aliases: name === "sso" ? [] : [{ name: "sso" }] });
    };
beforeAll(async () => {
    metadata = metadataOf([(await makeHolders()).alice]);
    deployed = await deployWatched(declare());
});

test.each<[string, Change, string]>([
    ["exchanged labels of targets", withTargets({ dev: PROD, prod: DEV }), "a label that is not in use"],
    [
        "a renamed role in `protect`",
        { roles: { admin: {}, viewer: reader }, protect: ["reader"] },
        "`formerNames`",
    ],
    ["renaming every role", { roles: { viewer: reader } }, "lock out everybody"],
    ["a new path", { roles: { admin: { path: "/staff/" }, reader } }, "would lock out admin"],
    [
        "another protocol",
        {
            saml: undefined,
            oidc: { issuer: "https://sso.example.org", clientIds: ["aws"] },
            roles: { admin: { subjects: ["ada"] } },
        },
        "pulumi state unprotect",
    ],
])("refuses %s", (_case, change, reason) => deployed.expectRefusal(declare(change), reason));

test("refuses a name that IAM would not take for the provider", () =>
    deployed.expectRefusal(declare({}, "with space"), "Invalid provider name"));

test("shows no secret value in the refusal of exchanged labels", () =>
    deployed.expectRefusal(() => {
        declare(withTargets({ dev: PROD, prod: pulumi.secret(DEV) }))();
    }, /^(?!.*111111111111).*not in use/s));

test("refuses to drop one of two labels of a policy, which would detach it", async () => {
    const twice = await deployWatched(declare(withPolicies({ read: READ, again: READ })));
    await twice.expectRefusal(
        declare(withPolicies({ read: READ })),
        /pulumi state delete .*::sso-reader-again/,
    );
});

test.each<[string, () => Change]>([
    ["a policy", () => withPolicies({ ...reader.managedPolicies, again: READ })],
    [
        "a policy that is an output",
        () => {
            const read = pulumi.secret(setTimeout(50, READ));
            return withPolicies({ again: read, read, bills: BILLING });
        },
    ],
])("adds a second label for %s, which deletes nothing", async (_case, toChange) => {
    const stack = await deployWatched(declare());
    const program = () => {
        declare(toChange())();
    };
    const before = stack.listNames();
    await stack.update(program);
    expect(stack.listNames().toSorted()).toEqual([...before, "sso-reader-again"].toSorted());
});

test("keeps the attachments whose labels are renamed", async () => {
    const stack = await deployWatched(declare());
    const renamed = {
        ...withPolicies({ view: READ, bills: BILLING }),
        ...withTargets({ test: DEV, prod: PROD }),
    };
    expect(await stack.update(declare(renamed))).toEqual([]);
});

test("keeps the attachments whose labels are exchanged", async () => {
    const stack = await deployWatched(declare());
    expect(await stack.update(declare(withPolicies({ read: BILLING, bills: READ })))).toEqual([]);
});

test("keeps a role and its policies under its former name", async () => {
    const stack = await deployWatched(declare());
    const before = stack.listNames();
    await stack.update(declare({ roles: { admin: {}, viewer: { ...reader, formerNames: ["reader"] } } }));
    expect(stack.listNames()).toEqual(expect.arrayContaining([...before, "sso-viewer"]));
});

test("is renamed only if the provider keeps its name", async () => {
    const stack = await deployWatched(declare());
    await stack.expectRefusal(declare({}, "login"), /saml\.name: .*argument to "sso"/);
    expect(await stack.update(declare({ saml: { metadata, name: "sso" } }, "login"))).toEqual([]);
});

test("refuses a new provider name that follows from a renamed parent", async () => {
    const declareIn = (team: string) => () => {
        const parent = new pulumi.ComponentResource(
            "test:index:Team",
            team,
            {},
            { aliases: [{ name: "old" }] },
        );
        new FederatedCredentials(`${team}-sso`, { saml: { metadata }, roles: { reader } }, { parent });
    };
    await (await deployWatched(declareIn("old"))).expectRefusal(declareIn("new"), 'argument to "old-sso"');
});
