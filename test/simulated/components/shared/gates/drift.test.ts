/** What each gate prints and refuses once a refresh has stored a change by hand. test/e2e/status has the real engine. */
import assert from "node:assert/strict";
import { describe, expect, test } from "@jest/globals";
import { Policy } from "@pulumi/aws/iam/policy";
import type * as pulumi from "@pulumi/pulumi";
import { recordComponentLogs } from "../../../../support/shared/components/logs";
import { simulate, type State } from "../../../../support/shared/ordinary/simulate";
import {
    declare,
    MAIN,
    useGates,
    withDeployRole,
    withWorkloads,
    type Kind,
    type Program,
} from "../../../../unit/components/shared/gates/programs";

useGates();

type Outputs = Readonly<Record<string, unknown>>;
/** Returns the outputs that differ, or undefined for an object that is gone. */
type Edit = (outputs: Outputs) => Outputs | undefined;

const gone: Edit = () => undefined;
const set =
    (values: Outputs): Edit =>
    () =>
        values;
const replace =
    (property: string, text: string, by: string): Edit =>
    (outputs) => {
        const before = JSON.stringify(outputs[property]);
        assert.ok(before.includes(text), before);
        return { [property]: JSON.parse(before.replaceAll(text, by)) as unknown };
    };

/** Like the providers' refresh, it also copies the values into the inputs. */
function refresh(state: State, name: RegExp, edit: Edit): State {
    const [key, child] = [...state].find(([, each]) => name.test(each.name)) ?? assert.fail(String(name));
    const changes = edit(child.outputs);
    if (changes === undefined) return new Map([...state].filter(([each]) => each !== key));
    const [inputs, outputs] = [
        { ...child.inputs, ...changes },
        { ...child.outputs, ...changes },
    ];
    return new Map([...state, [key, { ...child, inputs, outputs }]]);
}

async function print(state: State, program: Program, isPreview = true): Promise<string> {
    const logs = recordComponentLogs();
    const { refusal } = await simulate(state, program, { isPreview });
    return refusal ?? logs.filter((text) => text.includes("Who gets in")).join("\n");
}

async function deploy(program: Program, state: State = new Map()): Promise<State> {
    const run = await simulate(state, program);
    assert.equal(run.refusal, undefined);
    return run.state;
}

const OTHER = "repo:example/other:ref:refs/heads/main";
const addSubject = replace("assumeRolePolicy", `\\"${MAIN}\\"`, `\\"${MAIN}\\",\\"${OTHER}\\"`);
const allow = (Action: string) =>
    JSON.stringify({ Version: "2012-10-17", Statement: [{ Effect: "Allow", Action, Resource: "*" }] });

describe("after a refresh", () => {
    test.each<[Kind, RegExp, Edit, RegExp]>([
        ["FederatedCredentials", /^gate-deploy$/, addSubject, /^- repo:example\/other/m],
        ["FederatedCredentials", /^gate-plan-read$/, gone, /^\+ .*ReadOnlyAccess/m],
        ["FederatedCredentials", /^gate-plan$/, gone, /^\+ repo:example\/infra:pull_request/m],
        ["FederatedCredentials", /^gate-provider$/, set({ clientIdLists: [] }), /2 gain access/],
        ["VaultAccess", /group-developers/, set({ policies: [] }), /^\+ developers: .*read-secrets/m],
        [
            "VaultAccess",
            /group-developers/,
            set({ policies: ["read-secrets", "all"] }),
            /^- developers: .* all/m,
        ],
        [
            "VaultAccess",
            /oidc\.people$/,
            set({ boundClaims: { groups: "*", amr: "otp" }, boundClaimsType: "glob" }),
            /^- \*: with the policy default/m,
        ],
        ["VaultAccess", /members-developers/, gone, /^\+ developers/m],
        ["VaultAccess", /\.shop$/, gone, /^\+ shop\/api/m],
        ["VaultAccess", /\.shop$/, set({ boundSubject: "" }), /^- \*\/\*/m],
        ["VaultAccess", /\.shop$/, set({ tokenTtl: 1 }), /tokens last longer/],
        [
            "VaultPki",
            /^gate-cert-manager$/,
            set({ secretIdBoundCidrs: ["10.0.0.0/24"] }),
            /^\+ .*10\.0\.0\.0\/20/m,
        ],
        ["VaultPki", /policy/, set({ policy: "" }), /Not known yet: what it means to overwrite policy/],
        ["VaultCluster", /balancer-from-/, gone, /^\+ /m],
        ["VaultCluster", /^gate-listener$/, gone, /^\+ /m],
        ["VaultCluster", /balancer-from-/, set({ fromPort: 1 }), /Not known yet: .*fromPort/],
        ["HsmCluster", /^gate-client-/, gone, /^\+ .*from the security group/m],
        ["SshKeyRotation", /^gate-reader-/, gone, /^\+ .*as the IAM role/m],
        ["SshCertificates", /^gate-caller-/, gone, /^\+ .*as the IAM role/m],
        [
            "SshCertificates",
            /signer-function$/,
            replace("environment", `\\"ec2-user\\"`, `\\"ec2-user\\",\\"root\\"`),
            /^- root/m,
        ],
    ])("%s shows what it puts back at %s", async (kind, name, edit, row) => {
        const program = declare(kind);
        const state = refresh(await deploy(program), name, edit);
        expect(await print(state, program)).toMatch(row);
        const logs = recordComponentLogs();
        const mended = await deploy(program, state);
        expect(logs.join("\n")).toMatch(row);
        expect(await print(mended, program)).toBe("");
    });

    test.each<[Kind, RegExp, object?]>([
        [
            "FederatedCredentials",
            /^gate-plan$/,
            withDeployRole({ inlinePolicies: { own: allow("s3:*") }, allowSessionTags: true }),
        ],
        ["VaultAccess", /\.shop$/, withWorkloads({ boundCidrs: ["10.1.2.3/32", "127.0.0.1/32"] })],
        ["VaultPki", /policy/],
        ["VaultCluster", /balancer-from-/],
        ["HsmCluster", /^gate-client-/],
        ["SshKeyRotation", /^gate-reader-/],
        ["SshCertificates", /^gate-caller-/],
    ])("%s has no row for what is as it was", async (kind, name, changes = {}) => {
        const program = declare(kind, changes);
        // No entry shows these, so all of the gate is read from the children, and must come out as recorded.
        const edit: Edit = ({ policy }) =>
            typeof policy === "string"
                ? { policy: `${policy} #` }
                : { toPort: 1, tokenPeriod: 1, maxSessionDuration: 43_200 };
        const text = await print(refresh(await deploy(program), name, edit), program);
        expect(text).toContain("Not known yet");
        expect(text).not.toMatch(/^[-+~] /m);
    });

    test.each([
        [{ allowedUsers: "", defaultUser: "" }, /1 gains access\n\+ ec2-user/],
        [{ allowUserCertificates: false }, /1 gains access\n\+ ec2-user/],
        [{ allowedUsers: "*", defaultUser: "" }, /^- \*/m],
        [{ allowedUsers: "root, ec2-user", defaultUser: "" }, /1 loses access.*\n- root/],
    ])("SshCertificates repairs Vault's role, which has %j", async (values, row) => {
        const program = declare("SshCertificates", { vault: { mounts: "ssh" } });
        const state = refresh(await deploy(program), /^gate-authority-.*-role$/, set(values));
        expect(await print(state, program)).toMatch(row);
        expect(await print(await deploy(program, state), program)).toBe("");
    });

    test("prints nothing for another spelling", async () => {
        const program = declare("FederatedCredentials");
        const respell: Edit = ({ assumeRolePolicy }) => ({
            assumeRolePolicy: JSON.stringify(JSON.parse(String(assumeRolePolicy)), undefined, 4),
            permissionsBoundary: "",
        });
        expect(await print(refresh(await deploy(program), /^gate-deploy$/, respell), program)).toBe("");
    });

    test("refuses to lock out somebody protected whom a hand has let in, and passes once they are declared", async () => {
        const state = refresh(await deploy(declare("FederatedCredentials")), /^gate-deploy$/, addSubject);
        const protect = [OTHER];
        for (const isPreview of [true, false])
            expect(await print(state, declare("FederatedCredentials", { protect }), isPreview)).toContain(
                `would lock out ${OTHER}`,
            );
        const declared = declare("FederatedCredentials", {
            protect,
            ...withDeployRole({ subjects: [MAIN, OTHER] }),
        });
        expect(await print(state, declared)).toBe("");
    });

    test("leaves out what the program ignores", async () => {
        const ignore = ({ props, opts }: pulumi.ResourceTransformationArgs) => ({
            props,
            opts: { ...opts, ignoreChanges: ["assumeRolePolicy"] },
        });
        const program = declare("FederatedCredentials", {}, "gate", { transformations: [ignore] });
        expect(await print(refresh(await deploy(program), /^gate-deploy$/, addSubject), program)).toBe("");
    });

    test("shows what a managed policy of the stack gets back", async () => {
        const program = declare("FederatedCredentials", () =>
            withDeployRole({ managedPolicies: { own: new Policy("own", { policy: allow("s3:*") }).arn } }),
        );
        const state = await deploy(program);
        expect(await print(state, program)).toBe("");
        const narrowed = refresh(state, /^own$/, set({ policy: allow("s3:GetObject") }));
        expect(await print(narrowed, program)).toMatch(/^\+ .*s3:\*/m);
    });
});
