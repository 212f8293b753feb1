/** Every component has a provider for this package's resources where default ones are disabled. */
import { afterAll, beforeAll, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { ARGUMENTS } from "../../../generated/component-arguments";
import { pki, Provider } from "../../../sdk";
import { parseTypeToken } from "../../../sdk/testing/resource-types";
import { parseProviderName } from "../../../sdk/testing/state";
import { withOutputs } from "../../support/shared/ordinary/positions";
import { simulate, type RunOptions } from "../../support/shared/ordinary/simulate";
import { classOf } from "../../unit/components/shared/declare";
import type { Bag } from "../../unit/components/shared/programs";
import { removeMaterial } from "../../unit/components/vault/vault-pki/fixture";
import { createSubjects } from "../components/shared/ordinary-subjects";

const DECLARED = "portcullis-stack-settings";

beforeAll(() => {
    for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockReturnValue();
});
afterAll(removeMaterial);
afterAll(() => void jest.restoreAllMocks());

/** Returns the names of the providers that this package's resources have. */
async function listProviders(
    program: () => void,
    disabled: string[],
    isPlugin: boolean,
    options: RunOptions = {},
): Promise<string[]> {
    const configured = (): void => {
        pulumi.runtime.setConfig("pulumi:disable-default-providers", JSON.stringify(disabled));
        pulumi.runtime.setConfig("portcullis:plugin", String(isPlugin));
        program();
    };
    const { state, refusal } = await simulate(new Map(), configured, { ...options, isMocked: true });
    expect(refusal).toBeUndefined();
    const own = [...state.values()].filter(
        ({ type, isCustom }) => isCustom && parseTypeToken(type) !== undefined,
    );
    return [...new Set(own.map(({ provider }) => parseProviderName(provider) || "default"))].sort();
}

test.each([false, true])(
    "each component uses the one declared provider, with the plugin %s",
    async (isPlugin) => {
        const subjects = await createSubjects();
        const users: string[] = [];
        for (const kind of Object.keys(ARGUMENTS)) {
            const { programs = [], options } = subjects[kind] ?? {};
            expect(programs).not.toEqual([]);
            for (const args of programs) {
                const program = (): void => {
                    // The cast is safe: an object stays one.
                    new (classOf(kind))("main", withOutputs(args) as Bag, {});
                };
                const providers = await listProviders(program, ["*"], isPlugin, options);
                expect([kind, providers.filter((name) => name !== DECLARED)]).toEqual([kind, []]);
                if (providers.length > 0) users.push(kind);
            }
        }
        expect(users).toEqual(expect.arrayContaining(["AccountMfa", "OfflineAuthority", "VaultCluster"]));
    },
    120_000,
);

test.each([
    [["aws", " pulumi-nodejs"], false, DECLARED],
    [["portcullis"], true, DECLARED],
    [["aws", "portcullis"], false, "default"],
    [["pulumi-nodejs"], true, "default"],
])(
    "with %j disabled and the plugin %s, the provider is %s, beside the program's own",
    async (disabled, isPlugin, name) => {
        const program = (): void => {
            new pki.CertificateAuthority("one", { commonName: "one", keyAlgorithm: "EC-P256" });
            new pki.CertificateAuthority(
                "two",
                { commonName: "two", keyAlgorithm: "EC-P256" },
                { provider: new Provider("portcullis") },
            );
        };
        expect(await listProviders(program, disabled, isPlugin)).toEqual([name, "portcullis"].sort());
    },
);
