/** After an unrelated resource has failed, a plain retry and a plain revert work. The rehearsal has those that need servers. */
import assert from "node:assert/strict";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { describe, it } from "mocha";
import { COMPONENTS } from "../../../provider/catalogue";
import { AccountMfa } from "../../../sdk";
import { FederatedCredentials, SshCertificates, SshKeyRotation } from "../../../sdk/aws";
import { HsmCluster } from "../../../sdk/cloudhsm";
import { OfflineAuthority, VaultCluster } from "../../../sdk/vault";
import { withAdvice } from "../../support/shared/advice";
import { ACCOUNT, EC, OFFICE } from "../../support/outscale/account-program";
import { shapeOf } from "../../support/outscale/staged-account";
import { configFor, openDeployment } from "../../support/shared/deployment";
import { EXISTING } from "../../support/unrelated-failure/aws-objects";
import { CLIENT_RANGES, describeSweep, SWEPT, type Version } from "../../support/unrelated-failure/sweep";
import { clusterArgs, tlsFiles, type TlsFixture } from "../../support/vault/cluster/cluster-arguments";
import { exportResources } from "../../support/vault/vault-access-program";

function declareOnAws(version: Version, tls: TlsFixture): void {
    const Statement = [
        { Effect: "Allow", Action: "s3:GetObject", Resource: `arn:aws:s3:::data-${version}/*` },
    ];
    new FederatedCredentials("sso", {
        oidc: { issuer: "https://sso.example.org", clientIds: ["main"] },
        roles: {
            deploy: { subjects: ["pipeline"] },
            reader: {
                subjects: ["ada", `guest-${version}`],
                inlinePolicies: { read: { Version: "2012-10-17", Statement } },
            },
            [`audit-${version}`]: { subjects: ["bob"] },
        },
        protect: ["deploy"],
    });
    const roles = { master: `${EXISTING}-master`, [`spare-${version}`]: `${EXISTING}-${version}` };
    const ssh = { address: "public" as const, protect: ["master"] };
    new SshKeyRotation("keys", { ...ssh, user: "ec2-user", readers: roles });
    new SshCertificates("certificates", {
        ...ssh,
        authorities: ["2026"],
        principals: ["ec2-user"],
        callers: roles,
    });
    new HsmCluster("hsm", {
        subnetIds: ["subnet-0a", "subnet-0b"],
        clientSecurityGroupIds: { runner: "sg-0a", [`spare-${version}`]: `sg-0b${version}` },
        protect: ["runner"],
    });
    new VaultCluster("vault", {
        ...clusterArgs({ ...tls, privateKey: pulumi.secret(tls.privateKey) }),
        clients: { cidrs: CLIENT_RANGES[version] },
    });
}

describe("the sweeps of unrelated failures", () => {
    it("have a case for every component", () => {
        withAdvice(
            "Add each component to SWEPT in test/support/unrelated-failure/sweep.ts, and two versions of it to that stack's program.",
            () => {
                assert.deepEqual(Object.values(SWEPT).flat().sort(), [...COMPONENTS.keys()].sort());
            },
        );
    });
});

describeSweep("AWS and OUTSCALE", async ({ environment, onEnd }) => {
    const deployment = await openDeployment({
        program: () => Promise.resolve(),
        config: (emulator) => ({ ...configFor(emulator), "aws:region": "eu-west-3" }),
        plugins: { standIns: ["aws"] },
        environment: { ...environment, KEY_PASSPHRASE: "purple-monkey-dishwasher-47" },
        timeoutMs: 300_000,
    });
    onEnd(() => deployment.close());
    const { stack, account, home } = deployment;
    const tls = await tlsFiles();
    return {
        stack,
        declare(version) {
            declareOnAws(version, tls);
            new AccountMfa("account", {
                ...ACCOUNT,
                backupIpRanges: [`${OFFICE}/32`, `192.0.2.${version + 1}/32`],
                rules: { certificate: {}, [`guests-${version}`]: { cns: [`guest-${version}`] } },
            });
            new OfflineAuthority("offline", {
                intermediate: {
                    ...EC,
                    privateKeyFile: { path: join(home, "key.pem"), passphraseVariable: "KEY_PASSPHRASE" },
                    permittedDnsDomains: ["example.org", `${version}.example.net`],
                },
                server: { ...EC, dnsNames: [`vault-${version}.example.org`] },
            });
        },
        async readServices() {
            const requests = (await exportResources(stack)).filter(({ type }) =>
                type.endsWith("pki:CertificateRequest"),
            );
            return {
                account: shapeOf(account),
                requests: Object.fromEntries(requests.map(({ urn, inputs }) => [urn, inputs])),
            };
        },
    };
});
