/** Small programs for the tests of `deploy` and `preview`, and a view of the state that they leave. */
import * as pulumi from "@pulumi/pulumi";
import { AccountMfa, type AccountMfaArgs } from "../../../../sdk";
import { FederatedCredentials } from "../../../../sdk/aws";
import type { DeployOptions } from "../../../../sdk/testing";
import { startProgram, type Program } from "../../../../sdk/testing/program";
import { createProviders } from "../../../../sdk/testing/providers/create-providers";
import { Run } from "../../../../sdk/testing/run";
import { withLocalStorage } from "../../../../sdk/testing/sdk-internals";
import { EMPTY_STATE, type StoredResource } from "../../../../sdk/testing/state";

/** RSA keys would take seconds. */
export const EC = { keyAlgorithm: "EC-P256" } as const;
export const FORGETFUL = { rules: { certificate: { cns: ["pipeline"] } } };

export const account =
    (args: Partial<AccountMfaArgs> = {}, name = "account", opts: pulumi.ComponentResourceOptions = {}) =>
    () => {
        const standard = {
            authority: EC,
            clients: { operator: EC, pipeline: EC },
            backupIpRanges: ["192.0.2.10/32"],
        };
        return { certificates: new AccountMfa(name, { ...standard, ...args }, opts).certificates };
    };

export const sso = (subjects: string[], allowLockout?: string) => () =>
    new FederatedCredentials("sso", {
        oidc: { issuer: "https://login.example.org", clientIds: ["aws"] },
        roles: {
            admin: { subjects, managedPolicies: { all: "arn:aws:iam::aws:policy/AdministratorAccess" } },
        },
        ...(allowLockout !== undefined && { allowLockout }),
    });

export class Bucket extends pulumi.CustomResource {
    declare readonly arn: pulumi.Output<string>;
    declare readonly domain: pulumi.Output<string>;

    constructor(name: string, opts?: pulumi.CustomResourceOptions, inputs: pulumi.Inputs = {}) {
        super("aws:s3/bucket:Bucket", name, { arn: undefined, domain: undefined, ...inputs }, opts);
    }
}

/** Deploys a program, and returns its resources as the engine stores them: with their options, and secrets marked. */
export function deployToState(
    program: Program,
    options: DeployOptions = {},
): Promise<readonly StoredResource[]> {
    const run = new Run(EMPTY_STATE, createProviders(EMPTY_STATE, options));
    return withLocalStorage(async () => (await run.finish(startProgram(run, program, options))).resources);
}
