/** Outputs that decide who gets in through the components for AWS: known, unknown, secret and empty ones. */
import { afterEach, describe, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { FederatedCredentials, SshCertificates, SshKeyRotation } from "../../../../sdk/aws";
import { describeSteps } from "../../../support/shared/ordinary/rules";
import { simulate, type State } from "../../../support/shared/ordinary/simulate";

type Text = pulumi.Input<string>;

const federation = (role: object, oidc: object = {}, more: object = {}) =>
    new FederatedCredentials("sso", {
        oidc: { issuer: "https://sso.example.org", clientIds: ["aws"], ...oidc },
        roles: { admin: { subjects: ["ada"], ...role } },
        ...more,
    });
const certificates = (more: object) =>
    new SshCertificates("ssh", {
        authorities: ["2026"],
        principals: ["ec2-user"],
        address: "public",
        ...more,
    });
const keys = (keyOptions: Text) =>
    new SshKeyRotation("ssh", { user: "ec2-user", address: "public", keyOptions });

afterEach(() => {
    jest.restoreAllMocks();
});

async function run(program: () => unknown, before: State = new Map(), isPreview = false) {
    const lines: unknown[] = [];
    for (const method of ["log", "warn"] as const)
        jest.spyOn(console, method).mockImplementation((line: unknown) => void lines.push(line));
    const result = await simulate(before, () => void program(), { isPreview });
    return { ...result, printed: [...lines, result.refusal].join(" ").replaceAll(/\s+/g, " ") };
}

type Case = [
    argument: string,
    form: string,
    declare: (value: Text) => unknown,
    deployed: string,
    other: string,
];

const listCases = (
    argument: string,
    declare: (list: unknown) => unknown,
    deployed = "alpha",
    other = "omega",
): Case[] => [
    [argument, "an item", (value) => declare([value]), deployed, other],
    [
        argument,
        "the list",
        (value) => declare(typeof value === "string" ? [value] : pulumi.all([value])),
        deployed,
        other,
    ],
];

describe.each<Case>([
    [
        "oidc.issuer",
        "the text",
        (issuer) => federation({}, { issuer }),
        "https://alpha.example.org",
        "https://omega.example.org",
    ],
    ...listCases("oidc.clientIds", (clientIds) => federation({}, { clientIds })),
    ...["subjects", "sessionNames", "sourceIdentities"].flatMap((key) =>
        listCases(`roles["admin"].${key}`, (list) => federation({ [key]: list })),
    ),
    ...listCases("principals", (principals) => certificates({ principals })),
    ...listCases(
        "sourceAddresses",
        (sourceAddresses) => certificates({ sourceAddresses }),
        "10.71.0.0/16",
        "10.72.0.0/16",
    ),
    [
        "sourceAddresses",
        "an item for Vault",
        (range) => certificates({ vault: {}, sourceAddresses: [range] }),
        "10.71.0.0/16",
        "10.72.0.0/16",
    ],
    [
        "keyOptions",
        "the text",
        (range) => keys(typeof range === "string" ? `from="${range}"` : pulumi.interpolate`from="${range}"`),
        "10.71.0.0/16",
        "10.72.0.0/16",
    ],
])("%s, with %s as an output", (argument, _form, declare, deployed, other) => {
    let first: ReturnType<typeof run> | undefined;
    const preview = async (value: () => Text) =>
        run(() => declare(value()), (await (first ??= run(() => declare(deployed)))).state, true);

    test("changes nothing with the same value, and refuses a lock-out", async () => {
        const same = await preview(() => pulumi.output(deployed));
        expect([same.printed, ...describeSteps(same.steps)]).toEqual([""]);
        expect((await preview(() => pulumi.output(other))).refusal).toContain("would lock out everybody");
    });

    test("is named if the preview does not know it", async () => {
        // The cast is safe: the SDK's marker makes the output unknown.
        const { refusal, printed } = await preview(() => pulumi.output(pulumi.unknown as string));
        expect(refusal).toBeUndefined();
        expect(printed).toContain(`it depends on ${argument}, which the preview does not know`);
    });

    test("is checked if it is a secret, but neither printed nor stored as plain text", async () => {
        const { state, printed } = await run(() => declare(pulumi.secret(deployed)));
        const refused = await run(() => declare(pulumi.secret(other)), state, true);
        expect(refused.refusal).toContain("would lock out everybody");
        const resources = [...state.values()];
        expect(JSON.stringify(resources)).toContain(deployed);
        const plain = JSON.stringify(
            resources.map(({ outputs }) => outputs),
            (_key, value: unknown) => (pulumi.runtime.isRpcSecret(value) ? "" : value),
        );
        for (const secret of [deployed, other])
            expect(printed + refused.printed + plain).not.toContain(secret);
    });
});

test.each<[string, (wrap: <T>(value: T) => pulumi.Input<T>) => unknown]>([
    ["sourceAddresses", (wrap) => certificates({ sourceAddresses: wrap([]) })],
    ["keyOptions", (wrap) => keys(wrap(""))],
    ['roles["admin"].permissionsBoundary', (wrap) => federation({ permissionsBoundary: wrap("") })],
])("only a plain value of %s may be empty", async (argument, declare) => {
    expect((await run(() => declare((value) => value))).refusal).toBeUndefined();
    const { refusal } = await run(() => declare((value) => Promise.resolve(value)));
    expect(refusal).toContain(`- ${argument}: The output is`);
});

test.each([
    ['from="10.71.0.1/16"', "Nobody can log in"],
    ['from="10.0.0.0/8, 10.71.0.1"', "sshd may reject or ignore"],
    ['from="10.71.0.0/16"\n', "in one line"],
])("no message quotes a part of the secret options %j", async (options, message) => {
    const { printed } = await run(() => keys(pulumi.secret(options)));
    expect(printed).toContain(message);
    expect(printed).not.toContain("10.71");
});

test("an output cannot leave the guard without a way back in", async () => {
    const declare = () =>
        federation({}, {}, { guard: { breakGlass: [pulumi.output("arn:aws:iam::*:role/admin")] } });
    expect((await run(declare)).refusal).toContain("guard.breakGlass: If the identity provider fails");
});

test("a role's policy may name the role, beside subjects that are outputs", async () => {
    const { state, refusal } = await run(() => {
        const [arn, resolve] = pulumi.deferredOutput<string>();
        const own = { Statement: [{ Effect: "Allow", Action: "iam:GetRole", Resource: arn }] };
        resolve(federation({ subjects: pulumi.output(["ada"]), inlinePolicies: { own } }).roles.admin.arn);
    });
    expect(refusal).toBeUndefined();
    const policy = [...state.values()].find(({ name }) => name === "sso-admin-own-policy");
    expect(policy?.inputs.policy).toContain('"Resource":"arn:');
});
