/** A warning about the program shows when its cause is new (docs/adr/0116), and an unchanged program prints nothing. */
import * as pulumi from "@pulumi/pulumi";
import { afterAll, beforeAll, describe, expect, jest, test } from "@jest/globals";
import { Component } from "../../../../components/shared/component";
import { watchSecrets } from "../../../../components/shared/arguments/secret-values";
import { inform, report, warn, warnNow } from "../../../../components/shared/pulumi/warn";
import { COMPONENTS } from "../../../../provider/catalogue";
import { readStoredWarnings } from "../../../../provider/engine/state/stored-warnings";
import { toWarnings } from "../../../../provider/shared/access/result";
import { AccountMfa } from "../../../../sdk";
import { deploy } from "../../../../sdk/testing";
import { recordDiagnostics } from "../../../../sdk/testing/diagnostics";
import { withAdvice } from "../../../support/shared/advice";
import { simulate, type RunOptions, type State } from "../../../support/shared/ordinary/simulate";
import { withOutputs } from "../../../support/shared/ordinary/positions";
import { classOf } from "../../../unit/components/shared/declare";
import type { Bag } from "../../../unit/components/shared/programs";
import { material, removeMaterial } from "../../../unit/components/vault/vault-pki/fixture";
import { createSubjects, type Subject } from "./ordinary-subjects";

beforeAll(() => {
    for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockReturnValue();
});
afterAll(removeMaterial);

/** Returns a function that runs a program against the last update's state, and lists what it prints. */
function createStack(defaults: RunOptions = {}) {
    let state: State = new Map();
    const run = async (program: () => unknown, options: RunOptions = {}): Promise<string[]> => {
        const [result, { warnings, messages }] = await recordDiagnostics(() =>
            simulate(state, () => void program(), { ...defaults, ...options }),
        );
        expect(result.refusal).toBeUndefined();
        if (options.isPreview !== true) ({ state } = result);
        return [...warnings, ...messages];
    };
    return {
        run,
        listStored: () => [...state.values()].flatMap(({ outputs }) => readStoredWarnings(outputs)),
    };
}

type Check = (work: () => Promise<void>) => unknown;

class Child extends pulumi.CustomResource {}

class Speaker extends Component {
    constructor(
        name: string,
        speak: (self: Speaker, check: Check) => unknown,
        opts?: pulumi.ResourceOptions,
    ) {
        super({ type: "portcullis:index:Speaker" }, name, opts);
        speak(this, this.createChildContext({ deletionProtection: false }).guard);
        this.registerOutputs({});
    }
}

const saying =
    (...texts: string[]) =>
    () =>
        new Speaker("one", (self) => {
            for (const text of texts) warn(text, self);
        });
const EC = { keyAlgorithm: "EC-P256" } as const;
const PREVIEW = { isPreview: true };

describe("a warning about the program", () => {
    test("shows until an update has printed it, and again once it has been away", async () => {
        const { run, listStored } = createStack();
        expect(await run(saying("a"), PREVIEW)).toEqual(["a"]);
        expect(await run(saying("a"))).toEqual(["a"]);
        expect(await run(saying("a", "b"), PREVIEW)).toEqual(["b"]);
        expect(await run(saying("a", "b"))).toEqual(["b"]);
        expect(await run(saying("b"))).toEqual([]);
        expect(listStored()).toEqual(["b"]);
        expect(await run(saying("a", "b"))).toEqual(["a"]);
    });

    test("is remembered if it comes late, from a child's output or from a check that nothing waits for", async () => {
        const { run, listStored } = createStack();
        const program = () =>
            new Speaker("one", (self, check) => {
                const child = new Child("test:index:Child", "one-child", {}, { parent: self });
                child.id.apply(() => {
                    warn("output", self);
                });
                check(async () => {
                    await new Promise((resolve) => setTimeout(resolve, 200));
                    warn("check", self);
                });
            });
        await run(program);
        expect(listStored()).toEqual(["check", "output"]);
        expect(await run(program)).toEqual([]);
    });

    test("stays with a renamed component, and with the inner one of two", async () => {
        const { run } = createStack();
        const nest = (self: Speaker) =>
            new Speaker(
                "inner",
                (inner) => {
                    warn("a", inner);
                },
                { parent: self },
            );
        expect(await run(() => new Speaker("one", nest))).toEqual(["a"]);
        const both = (self: Speaker) => {
            warn("a", self);
            nest(self);
        };
        expect(await run(() => new Speaker("one", both))).toEqual(["a"]);
        expect(await run(() => new Speaker("two", both, { aliases: [{ name: "one" }] }))).toEqual([]);
    });

    test("is stored without the component's secrets", async () => {
        const { run, listStored } = createStack();
        const program = () =>
            new Speaker("one", (self) => {
                watchSecrets(self, { word: pulumi.secret("hush-word") });
                warn("It is hush-word.", self);
            });
        await run(program);
        expect(listStored()).toEqual(["It is [secret]."]);
        expect(await run(program)).toEqual([]);
    });

    test("differs from what this run causes, and from what a verdict reads", async () => {
        const { run, listStored } = createStack();
        const program = () =>
            new Speaker("one", (self) => {
                warnNow("expiry", self);
                report(toWarnings(["change"]), self, { isChange: true });
                report(toWarnings(["value"], "unknown"), self);
                report(toWarnings(["standing"]), self);
                report({ warnings: [{ text: "token", isStanding: true }] }, self, { isChange: true });
                inform("note", self, { isStanding: true });
            });
        await run(program);
        expect(listStored()).toEqual(["note", "standing", "token"]);
        expect(await run(program)).toEqual(["expiry", "change", expect.stringContaining("value")]);
    });
});

/** Arguments that make each component's first program warn, or print a note. Others are given `retainOnDelete`. */
const UNWISE: Readonly<Record<string, Bag>> = {
    DevelopmentVault: {},
    HsmCluster: { hsmCount: 1 },
    OfflineAuthority: {},
    ProductionVault: {},
    SshCertificates: { extensions: ["permit-ptty"] },
    SshKeyRotation: { keyOptions: "restrict,no-such-option" },
    VaultAccess: {
        workloads: {
            main: {
                issuer: "https://kubernetes.default.svc.cluster.local",
                roles: { shop: { namespace: "shop", serviceAccount: "shop", policies: ["reader"] } },
            },
        },
    },
    VaultBackup: { copyTo: { region: "eu-west-3" } },
    VaultCluster: {
        binary: { url: "https://programs.s3.eu-west-3.amazonaws.com/bao.tar.gz", sha256: "ab".repeat(32) },
    },
    VaultPki: { domains: ["com"] },
};

const WITHOUT_WARNINGS = new Set(["TrustBundle", "VaultMonitoring"]);

describe("an unchanged program", () => {
    test("of AccountMfa prints nothing, and neither do its providers", async () => {
        const { csr } = material();
        const program = () =>
            new AccountMfa("account", {
                clients: { ada: EC, bob: { csrPem: csr } },
                authority: EC,
            }).urn;
        const [stack, first] = await recordDiagnostics(() => deploy(program));
        expect(first.warnings).not.toEqual([]);
        const [, second] = await recordDiagnostics(() => stack.update(program));
        expect([await stack.preview(program), second]).toMatchObject([
            { warnings: [], messages: [] },
            { warnings: [], messages: [] },
        ]);
    }, 120_000);

    let subjects: Readonly<Record<string, Subject>>;
    beforeAll(async () => void (subjects = await createSubjects()));

    test.each([...COMPONENTS.keys()].filter((kind) => kind !== "AccountMfa"))(
        "of %s prints nothing",
        async (kind) => {
            const { programs = [], options } = subjects[kind] ?? {};
            const unwise = { ...programs[0], ...UNWISE[kind] };
            for (const args of [unwise, ...programs.slice(1)]) {
                const { run, listStored } = createStack({ ...options, isMocked: false });
                const program = () =>
                    new (classOf(kind))("example", withOutputs(args) as Bag, {
                        retainOnDelete: args === unwise && !(kind in UNWISE),
                    });
                await run(program);
                if (args === unwise)
                    withAdvice(
                        `Add arguments that make ${kind} warn to UNWISE in ${__filename}. List it in WITHOUT_WARNINGS only if it never warns.`,
                        () => {
                            expect(listStored().length === 0).toBe(WITHOUT_WARNINGS.has(kind));
                        },
                    );
                expect([...(await run(program, PREVIEW)), ...(await run(program))]).toEqual([]);
            }
        },
        120_000,
    );
});
