/** How FederatedCredentials reads the managed policies and boundaries that its stack declares, on the simulated engine. */
import { afterEach, beforeEach, describe, expect, jest, test } from "@jest/globals";
import { Policy } from "@pulumi/aws/iam/policy";
import * as pulumi from "@pulumi/pulumi";
import type { FederatedRoleArgs } from "../../../../../components/aws/federated-credentials/args";
import { FederatedCredentials } from "../../../../../components/aws/federated-credentials/federated-credentials";
import { deploy, preview } from "../../../../../sdk/testing";
import { recordComponentLogs } from "../../../../support/shared/components/logs";
import { simulate, type State } from "../../../../support/shared/ordinary/simulate";

beforeEach(() => {
    // Without an engine, Pulumi prints each table on the console.
    for (const level of ["log", "warn"] as const)
        jest.spyOn(console, level).mockImplementation(() => undefined);
});
afterEach(() => {
    jest.restoreAllMocks();
});

const ARN = "arn:aws:iam::123456789012:policy/own";
const READ_ONLY = "arn:aws:iam::aws:policy/ReadOnlyAccess";
const toDocument = (Effect: string, Action: readonly string[]): string =>
    JSON.stringify({ Version: "2012-10-17", Statement: [{ Effect, Action, Resource: "*" }] });
const allow = (...actions: string[]): string => toDocument("Allow", actions);
const [READ, WIDE] = [allow("s3:GetObject"), allow("s3:GetObject", "kms:Decrypt")];
const DENIAL = toDocument("Deny", ["*"]);

type Document = pulumi.Input<string>;
type Program = () => void;

const createPolicy = (policy: Document, name = "own", opts?: pulumi.CustomResourceOptions) =>
    new Policy(name, { name, policy }, opts);
function federate(role: FederatedRoleArgs, opts?: pulumi.ComponentResourceOptions): void {
    const oidc = { issuer: "https://ci.example.org", clientIds: ["aws"] };
    new FederatedCredentials("ci", { oidc, roles: { deploy: { subjects: ["main"], ...role } } }, opts);
}
const attach = (own: pulumi.Input<string>, opts?: pulumi.ComponentResourceOptions): void => {
    federate({ managedPolicies: { own } }, opts);
};
const managed = (document: Document) => () => {
    attach(createPolicy(document).arn);
};
const inline = (own: Document) => () => {
    federate({ inlinePolicies: { own } });
};
const bounded = (document: Document) => () => {
    federate({ managedPolicies: { read: READ_ONLY }, permissionsBoundary: createPolicy(document).arn });
};
const createUnknown = (): Document => createPolicy(READ, "other").arn.apply(() => WIDE);

const flatten = ({ messages, warnings }: Awaited<ReturnType<typeof preview>>): string =>
    [...messages, ...warnings].join("\n").replaceAll(/\n[+-]? {2,}/g, " ");
const previewChange = async (before: Program, after: Program): Promise<string> =>
    flatten(await (await deploy(before)).preview(after));

describe.each<[string, (document: Document) => void]>([
    [
        "its output",
        (document) => {
            managed(document)();
        },
    ],
    [
        "`apply`",
        (document) => {
            attach(createPolicy(document).arn.apply((arn) => arn.trim()));
        },
    ],
    [
        "its name in `interpolate`",
        (document) => {
            attach(pulumi.interpolate`arn:aws:iam::123456789012:policy/${createPolicy(document).name}`);
        },
    ],
    [
        "a literal and `dependsOn`",
        (document) => {
            attach(ARN, { dependsOn: createPolicy(document) });
        },
    ],
    [
        "a literal after it",
        (document) => {
            createPolicy(document);
            attach(ARN);
        },
    ],
    [
        "another component's output",
        (document) => {
            const parent = new pulumi.ComponentResource("example:index:Policies", "policies");
            attach(pulumi.output({ arn: createPolicy(document, "own", { parent }).arn }).arn);
        },
    ],
    [
        "`Policy.get`",
        (policy) => {
            attach(Policy.get("own", ARN, { arn: ARN, name: "own", policy }).arn);
        },
    ],
    [
        "a transformation",
        (policy) => {
            attach(
                createPolicy(allow("sts:TagSession"), "own", {
                    transformations: [({ props, opts }) => ({ props: { ...props, policy }, opts })],
                }).arn,
            );
        },
    ],
])("a policy that a role has through %s", (_way, declare) => {
    test("is read when it is new, when it widens, and when it stays", async () => {
        const first = flatten(
            await preview(() => {
                declare(READ);
            }),
        );
        expect(first).toContain("s3:GetObject");
        expect(first).not.toContain("Not known yet");
        const stack = await deploy(() => {
            declare(READ);
        });
        expect(
            flatten(
                await stack.preview(() => {
                    declare(READ);
                }),
            ),
        ).toBe("");
        const wider = flatten(
            await stack.preview(() => {
                declare(WIDE);
            }),
        );
        expect(wider).toMatch(/^\+ .*kms:Decrypt/m);
        expect(wider).not.toMatch(/^- |Not known yet/m);
    });
});

test("calls a policy unknown that a literal names, and that is declared after the component", async () => {
    const declare = (document: string) => () => {
        attach(ARN);
        createPolicy(document);
    };
    const stack = await deploy(declare(READ));
    await stack.update(declare(READ));
    for (const document of [READ, WIDE]) {
        const printed = flatten(await stack.preview(declare(document)));
        expect(printed).toMatch(/Not known yet: whether this run changes the policy "own"/);
        expect(printed).not.toMatch(/^[-+~] /m);
    }
    expect((await stack.preview(declare(READ))).changes).toEqual([]);
    await stack.update(declare(WIDE));
    expect(flatten(await stack.preview(declare(WIDE)))).toMatch(/^\+ .*kms:Decrypt/m);
});

test("reads a policy under Pulumi's own mocks, and adds no resource", async () => {
    const { state } = await simulate(new Map(), managed(READ), { isMocked: true });
    const record = [...state.values()].find(({ name }) => name === "ci-access");
    expect(record?.inputs.access).toContain("s3:GetObject");
    expect([...state.values()].filter(({ isRead }) => isRead)).toEqual([]);
});

test("reads aws-native's ManagedPolicy", async () => {
    class ManagedPolicy extends pulumi.CustomResource {
        declare readonly policyArn: pulumi.Output<string>;
    }
    const declare = (document: string) => () => {
        const props = { policyDocument: JSON.parse(document) as unknown, policyArn: ARN };
        attach(new ManagedPolicy("aws-native:iam:ManagedPolicy", "own", props).policyArn);
    };
    expect(await previewChange(declare(READ), declare(WIDE))).toMatch(/^\+ .*kms:Decrypt/m);
});

test.each<[string, Program, Program]>([
    ["from an inline policy to a managed one", inline(READ), managed(READ)],
    ["from a managed policy to an inline one", managed(READ), inline(READ)],
    [
        "to a policy with another name",
        managed(READ),
        () => {
            attach(createPolicy(READ, "next").arn);
        },
    ],
    [
        "to a renamed resource",
        managed(READ),
        () => {
            attach(new Policy("next", { name: "own", policy: READ }, { aliases: [{ name: "own" }] }).arn);
        },
    ],
])("shows nothing if statements move %s", async (_case, before, after) => {
    expect(await previewChange(before, after)).toBe("");
});

test.each<[string, Program]>([
    [
        "a document that is not known",
        () => {
            managed(createUnknown())();
        },
    ],
    [
        "a boundary that is not known",
        () => {
            bounded(createUnknown())();
        },
    ],
    [
        "a choice between two new policies",
        () => {
            attach(
                pulumi
                    .all([createPolicy(READ, "a").arn, createPolicy(WIDE, "b").arn])
                    .apply(([, arn]) => arn),
            );
        },
    ],
])("calls %s unknown", async (_case, after) => {
    expect(await previewChange(managed(READ), after)).toMatch(/Not known yet: roles\["deploy"\]/);
});

test.each<[string, Program]>([
    [
        "a literal",
        () => {
            attach(ARN);
        },
    ],
    [
        "a lookup",
        () => {
            attach(pulumi.output(Promise.resolve(ARN)));
        },
    ],
])("names a policy from %s by its ARN", async (_case, program) => {
    const first = flatten(await preview(program));
    expect(first).toContain(ARN);
    expect(first).not.toMatch(/s3:GetObject|Not known yet/);
    const stack = await deploy(program);
    expect(flatten(await stack.preview(program))).toBe("");
    expect(
        flatten(
            await stack.preview(() => {
                attach(ARN);
            }),
        ),
    ).toBe("");
});

test.each<[string, (document: string) => Program]>([
    [
        "document",
        (document) => () => {
            managed(pulumi.secret(document))();
        },
    ],
    [
        "ARN",
        (document) => () => {
            attach(pulumi.secret(createPolicy(document).arn));
        },
    ],
])("compares a policy with a secret %s, and prints none of it", async (_case, declare) => {
    const stack = await deploy(declare(READ));
    expect(flatten(await stack.preview(declare(READ)))).toBe("");
    const printed = flatten(await stack.preview(declare(WIDE)));
    expect(printed).toMatch(/^\+ .*\[secret\]/m);
    expect(printed).not.toMatch(/kms:|s3:/);
});

describe("a lock-out", () => {
    test.each([
        ["policy", managed],
        ["boundary", bounded],
    ])("by a %s is refused in a preview", async (_kind, declare) => {
        const stack = await deploy(declare(WIDE));
        await stack.preview(declare(READ));
        await expect(stack.preview(declare(DENIAL))).rejects.toThrow(
            /lock out everybody. Nothing was changed/,
        );
    });

    test("by a boundary that allows nothing is refused", async () => {
        const stack = await deploy(bounded(READ));
        await expect(stack.preview(bounded(toDocument("Deny", ["iam:*"])))).rejects.toThrow(/lock out/);
    });

    test("for another reason does not claim that the policy is unchanged", async () => {
        const stack = await deploy(managed(READ));
        const update = stack.update(() => {
            federate({
                subjects: ["main"],
                path: "/other/",
                managedPolicies: { own: createPolicy(WIDE).arn },
            });
        });
        await expect(update).rejects.toThrow(/may already have changed/);
    });
});

test("shows a wider boundary as a gain, and a narrower one as a loss", async () => {
    const [wider, narrower] = [
        await previewChange(bounded(READ), bounded(WIDE)),
        await previewChange(bounded(WIDE), bounded(READ)),
    ];
    expect(wider).toMatch(/^\+ .*kms:Decrypt/m);
    expect(wider).not.toMatch(/^- /m);
    expect(narrower).toMatch(/^- .*kms:Decrypt/m);
    expect(narrower).not.toMatch(/^\+ /m);
});

test("reports a changed tag that the policy tests", async () => {
    const Statement = { Effect: "Allow", Action: "s3:*", Resource: "arn:aws:s3:::${aws:PrincipalTag/team}" };
    const declare = (team: string) => () => {
        federate({
            tags: { team },
            managedPolicies: { own: createPolicy(JSON.stringify({ Statement })).arn },
        });
    };
    expect(await previewChange(declare("a"), declare("b"))).toContain('tags["team"]');
});

describe("a record that has only the ARN, as that of release 0.6.0", () => {
    async function run(state: State, program: Program) {
        const messages = recordComponentLogs();
        const result = await simulate(state, program);
        expect(result.refusal).toBeUndefined();
        return { ...result, printed: messages.join("\n") };
    }
    /** Deploys the policy apart from the component, which then records only its ARN. */
    async function deployUnread(
        program: (arn: pulumi.Input<string>) => void,
        document: Document,
    ): Promise<State> {
        const policies = await run(new Map(), () => void createPolicy(document));
        const { state } = await run(new Map(), () => {
            program(ARN);
        });
        return new Map([...state, ...policies.state]);
    }
    const limit = (permissionsBoundary: pulumi.Input<string>): void => {
        federate({ managedPolicies: { read: READ_ONLY }, permissionsBoundary });
    };

    test.each([
        ["policy", attach, managed],
        ["boundary", limit, bounded],
    ])("shows no row for an unchanged %s, and shows an edit", async (_kind, use, declare) => {
        const state = await deployUnread(use, READ);
        expect((await run(state, declare(READ))).printed).toBe("");
        const { printed } = await run(state, declare(WIDE));
        expect(printed).toContain("kms:Decrypt");
        expect(printed).not.toContain("policy/own");
    });

    test("keeps a secret document secret", async () => {
        const state = await deployUnread(attach, pulumi.secret(WIDE));
        const { printed } = await run(state, managed(READ));
        expect(printed).toContain("[secret]");
        expect(printed).not.toContain("kms:Decrypt");
    });
});
