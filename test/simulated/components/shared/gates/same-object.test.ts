/** A change is judged by the service's objects, whatever sets their values or labels them, and hides only secrets. */
import { describe, expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { deploy } from "../../../../../sdk/testing";
import {
    declare,
    files,
    ROLES,
    tryChange,
    tryPullRequest,
    useGates,
    withWorkloads,
    type Changes,
    type Kind,
} from "../../../../unit/components/shared/gates/programs";

useGates();

type Props = Readonly<Record<string, unknown>>;
/** `set` gives the children with this name a value: a strict one, or a wide one that the arguments do not have either. */
type Case = [
    kind: Kind,
    args: Changes,
    child: RegExp,
    set: (isStrict: boolean, props: Props) => Props,
    row: string,
];

const setSigner = (isStrict: boolean, { environment }: Props): Props => ({
    environment: pulumi
        .output(environment as object)
        .apply(
            (value) =>
                JSON.parse(
                    JSON.stringify(value).replace(/(validitySeconds\\":)\d+/, `$1${isStrict ? 60 : 7200}`),
                ) as unknown,
        ),
});

test.each<Case>([
    ["VaultPki", {}, /^gate-role$/, (isStrict) => ({ maxTtl: isStrict ? "3600" : "7200" }), "from 1h to 2h"],
    ["SshCertificates", {}, /signer-function$/, setSigner, "from 1m to 2h"],
    [
        "VaultCluster",
        { egressCidrs: ["10.0.0.0/16"] },
        /node-https-to-/,
        (isStrict) => ({ cidrIpv4: isStrict ? "10.0.0.0/24" : "10.0.0.0/8" }),
        "adds 10.0.0.0/8",
    ],
    [
        "FederatedCredentials",
        { roles: { deploy: { ...ROLES.deploy, maxSessionDuration: "4h" } } },
        /^gate-deploy$/,
        (isStrict) => ({ maxSessionDuration: isStrict ? 3600 : 43200 }),
        "from 1h to 12h",
    ],
])(
    "%s has no row under a stricter transformation, but one if that is loosened or goes",
    async (kind, args, child, set, row) => {
        const program = (isStrict: boolean) =>
            declare(kind, args, "gate", {
                transformations: [
                    ({ name, props, opts }) =>
                        child.test(name) ? { props: { ...props, ...set(isStrict, props) }, opts } : undefined,
                ],
            });
        const stack = await deploy(program(true));
        expect((await tryChange(stack, program(true))).text).toBe("");
        expect((await tryChange(stack, program(false))).text).toContain(row);
        expect((await tryChange(stack, declare(kind, args))).text).toContain("1 gains access");
    },
    60_000,
);

describe("a role with a secret policy", () => {
    const policy = (Effect: string, ...Action: string[]) => ({
        Statement: [{ Effect, Action, Resource: "*" }],
    });
    const withRole = (plain: string[], hidden: string[], more: () => object = () => ({})) =>
        declare("FederatedCredentials", () => {
            const secret = pulumi.secret(JSON.stringify(policy("Allow", ...hidden)));
            const inlinePolicies = { plain: policy("Allow", ...plain), secret };
            return {
                roles: {
                    ...ROLES,
                    deploy: { ...ROLES.deploy, managedPolicies: {}, inlinePolicies, ...more() },
                },
            };
        });
    const first = withRole(["s3:Get"], ["hush:A"], () => ({ permissionsBoundary: boundary() }));
    const boundary = () => pulumi.secret("arn:aws:iam::123456789012:policy/hush");
    const bounded =
        (more: () => object = () => ({})) =>
        () => ({ permissionsBoundary: boundary(), ...more() });
    const subjects = (added: () => unknown) =>
        bounded(() => ({ subjects: [...ROLES.deploy.subjects, added()] }));

    test("shows what is plain, and nothing else", async () => {
        const stack = await deploy(first);
        for (const [program, row] of [
            [withRole(["s3:Get", "s3:Put"], ["hush:A"], bounded()), /^\+ role deploy: s3:Put on \*$/m],
            [
                withRole(["s3:Get", "s3:Put"], ["hush:A", "hush:B"], bounded()),
                /^\+ role deploy: \[secret\]\n\+ role deploy: s3:Put on \*$/m,
            ],
            [
                withRole(["s3:Put"], ["hush:B"], bounded()),
                /^- role deploy: \[secret\]\n- role deploy: s3:Get on \*$/m,
            ],
            [withRole(["s3:Get"], ["hush:A"]), /^\+ role deploy: no longer limited by \[secret\]$/m],
            [
                withRole(
                    ["s3:Get"],
                    ["hush:A"],
                    subjects(() => "repo:example/new:ref:refs/heads/a"),
                ),
                /^\+ repo:example\/new/m,
            ],
            [
                withRole(
                    ["s3:Get"],
                    ["hush:A"],
                    subjects(() => pulumi.secret("repo:example/hush:ref:refs/heads/a")),
                ),
                /^\+ \[secret\]$/m,
            ],
        ] as const) {
            const { text } = await tryChange(stack, program);
            expect(text).toMatch(row);
            expect(text).not.toContain("hush");
        }
    }, 60_000);
});

test.each<[string, (wrap: (text: string) => unknown) => object, () => object, string]>([
    [
        "issuer",
        (wrap) => ({ issuer: wrap("https://old.example.org") }),
        () => ({ issuer: "https://new.example.org" }),
        "old.example.org",
    ],
    ["CA", (wrap) => ({ caBundle: wrap(files.root) }), () => ({ caBundle: files.otherRoot }), "(key "],
])(
    "a refusal names the deployed %s, unless it was secret",
    async (_title, before, after, shown) => {
        // As Vault's provider does.
        const markConfig: pulumi.ResourceTransformation = ({ props, opts }) =>
            "dataJson" in props
                ? { props: { ...props, dataJson: pulumi.secret<unknown>(props.dataJson) }, opts }
                : undefined;
        const program = (cluster: () => object) =>
            declare("VaultAccess", () => withWorkloads({}, cluster()), "gate", {
                transformations: [markConfig],
            });
        for (const isSecret of [false, true]) {
            const deployed = program(() => before((text) => (isSecret ? pulumi.secret(text) : text)));
            const { verdict, text } = await tryPullRequest(deployed, program(after));
            expect([verdict, text.includes(shown), text.includes("[secret]")]).toEqual([
                "refused",
                !isSecret,
                isSecret,
            ]);
        }
    },
    60_000,
);

test("another name for an administrators' group is refused under any label, and a group's removal passes", async () => {
    const withGroups = (names: Readonly<Record<string, string>>) =>
        declare("VaultAccess", {
            protect: [],
            groups: Object.fromEntries(
                Object.entries(names).map(([label, name]) => [label, { name, administrators: true }]),
            ),
        });
    const stack = await deploy(withGroups({ a: "ops", b: "oncall" }));
    for (const [names, isRefused] of [
        [{ a: "sre", b: "oncall" }, true],
        [{ c: "sre", b: "oncall" }, true],
        [{ a: "oncall", b: "sre" }, true],
        [{ c: "ops", b: "oncall" }, false],
        [{ a: "ops", b: "oncall", c: "sre" }, false],
        [{ b: "oncall" }, false],
        [{ c: "oncall" }, false],
    ] as const)
        expect([names, (await tryChange(stack, withGroups(names))).verdict === "refused"]).toEqual([
            names,
            isRefused,
        ]);
}, 60_000);
