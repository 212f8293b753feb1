/** Runs programs in YAML by plain `pulumi` commands, with Pulumi's own language host. */
import assert from "node:assert/strict";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { after, afterEach, before, describe, it } from "mocha";
import { stringify } from "yaml";
import { z } from "zod";
import { readGeneratedSchema } from "../../../sdk/plugin/schema";
import { findPulumi } from "../../../tools/pulumi/cli";
import { findLanguageHost } from "../../../tools/pulumi/install/languages";
import { choosePlugins } from "../../../tools/pulumi/plugins";
import { OPENING } from "../../support/shared/deployment";
import { writeExampleFiles } from "../../support/shared/languages/example-files";
import {
    openExample,
    ROOT,
    type LanguageProject,
    type ProjectOptions,
} from "../../support/shared/languages/project";
import { testReadmeProgram } from "../../support/shared/languages/readme-program";
import { recordedExamples } from "../../support/shared/languages/recorded";
import { requireProviders } from "../../support/shared/providers";
import { assertHidden, filesBelow } from "../../support/shared/secrets";
import { foundOrSkip, type Skippable } from "../../support/shared/skip";

const previewSchema = z.object({ steps: z.array(z.object({ urn: z.string() })) });

/** Replaces the program's resources, and returns the URNs that a preview lists. */
async function previewResources(project: LanguageProject, resources: object): Promise<readonly string[]> {
    project.edit(
        "Pulumi.yaml",
        /^resources:\n( .*\n)+/m,
        stringify({ resources }, { aliasDuplicateObjects: false }),
    );
    const { steps } = previewSchema.parse(JSON.parse(await project.run("pulumi", "preview", "--json")));
    return steps.map(({ urn }) => urn);
}

/** Lists the types of component that have no child among these resources. */
function listChildless(urns: readonly string[]): readonly string[] {
    return Object.entries(readGeneratedSchema().resources)
        .filter(([type, { isComponent }]) => isComponent && !urns.some((urn) => urn.includes(`::${type}$`)))
        .map(([type]) => type);
}

describe("in YAML", function () {
    this.timeout(240_000);

    let host: string;
    before(async function () {
        this.timeout(OPENING);
        await findPulumi();
        host = foundOrSkip(this, await findLanguageHost("yaml")).path;
    });

    describe("README's program", () => {
        let project: LanguageProject;
        before(async () => {
            project = await openExample("yaml/account-mfa", { host });
        });
        after(() => project.close());

        testReadmeProgram({
            getProject: () => project,
            forgetOperator: () => {
                project.edit(
                    "Pulumi.yaml",
                    "clients:",
                    "rules: { certificate: { cns: [pipeline] } }\n      clients:",
                );
            },
        });

        it("encrypts a password that is given as plain text, and the file that it protects", async () => {
            const password = "purple-monkey-dishwasher-53";
            project.edit("Pulumi.yaml", /rules: .*/, `bundles: { pipeline: { password: ${password} } }`);
            project.edit("Pulumi.yaml", "outputs:", 'outputs:\n  bundle: ${account.bundles["pipeline"]}');
            const printed = await project.run("pulumi", "up", "--yes", "--skip-preview", "--diff");
            const bundle = await project.run("pulumi", "stack", "output", "bundle", "--show-secrets");
            assertHidden(
                [password, bundle.trim()],
                [...filesBelow(project.backend), ["the output", printed]],
            );
        });

        it("is refused for a misspelt output of another stack, and changes nothing", async () => {
            const deployed = project.readAccount();
            await project.run("pulumi", "stack", "init", "network", "--no-select");
            project.edit(
                "Pulumi.yaml",
                "resources:",
                "resources:\n  network: { type: pulumi:pulumi:StackReference, properties: { name: organization/gates/network } }",
            );
            project.edit(
                "Pulumi.yaml",
                "clients:",
                "rules: { office: { ipRanges: '${network.outputs[\"ofice\"]}' } }\n      clients:",
            );
            await assert.rejects(
                project.run("pulumi", "up", "--yes", "--skip-preview"),
                /rules\["office"\]\.ipRanges: The output has no value/,
            );
            assert.deepEqual(project.readAccount(), deployed);
        });

        it("is refused for an empty entry, which the host drops", async () => {
            project.edit("Pulumi.yaml", "pipeline: {}", "pipeline:");
            await assert.rejects(
                project.run("pulumi", "preview"),
                /clients\["pipeline"\]: This entry has no value/,
            );
        });
    });

    describe("a preview", () => {
        let opened: LanguageProject | undefined;
        const open = async (options?: ProjectOptions): Promise<LanguageProject> =>
            (opened = await openExample("yaml/gateway-tls", {
                host,
                plugins: { standIns: ["kubernetes"] },
                ...options,
            }));
        afterEach(async () => {
            await opened?.close();
            opened = undefined;
        });

        it("passes for the example of a gateway", async () => {
            const project = await open();
            assert.match(await project.run("pulumi", "preview"), /\+ 6 to create/);
        });

        async function openWithReferenceExamples(hook: Skippable) {
            await requireProviders(hook, "tls", "vault");
            const project = await open({
                // A preview calls neither service.
                config: {
                    "aws:region": "eu-west-3",
                    "vault:address": "https://vault.invalid:8200",
                    "vault:token": "none",
                },
                plugins: await choosePlugins(["aws", "kubernetes", "tls", "vault"], {
                    cli: await findPulumi(),
                    workDir: ROOT,
                }),
            });
            await writeExampleFiles(project.folder);
            const entries = recordedExamples(project.folder).map(
                (resource) => [resource.type.replace("portcullis:", ""), resource] as const,
            );
            const resources = Object.fromEntries(entries);
            // The certificates next to the program are those of the other examples.
            mkdirSync(join(project.folder, "unsigned"));
            Object.assign(resources.ProductionVault?.properties ?? {}, { folder: "unsigned" });
            return { project, resources };
        }

        it("passes for each component, with the arguments of its reference page", async function () {
            const { project, resources } = await openWithReferenceExamples(this);
            assert.deepEqual(listChildless(await previewResources(project, resources)), []);
        });

        it("passes with one component's outputs as another's arguments", async function () {
            const { project, resources } = await openWithReferenceExamples(this);
            const setArguments = (kind: string, args: object): void => {
                assert.ok(resources[kind]);
                Object.assign(resources[kind].properties, args);
            };
            setArguments("OfflineAuthority", { mode: "development", intermediate: {} });
            setArguments("VaultCluster", { tls: "${OfflineAuthority.tls}" });
            setArguments("TrustBundle", { roots: "${OfflineAuthority.roots}" });
            setArguments("GatewayTls", { issuer: '${CertIssuers.issuers["vault"]}' });
            setArguments("VaultPki", { workloads: {} });
            setArguments("VaultAccess", {
                workloads: {
                    main: { issuer: "https://oidc.example.org/main", roles: "${VaultPki.workloadRoles}" },
                },
            });
            assert.deepEqual(listChildless(await previewResources(project, resources)), []);
        });

        it("is refused if another stack lacks the output that limits a rule", async () => {
            const project = await open();
            await project.run("pulumi", "stack", "init", "network", "--no-select");
            const rules = { office: { ipRanges: '${network.outputs["typo"]}' } };
            const preview = previewResources(project, {
                network: { type: "pulumi:pulumi:StackReference", properties: { name: "network" } },
                account: { type: "portcullis:AccountMfa", properties: { clients: { operator: {} }, rules } },
            });
            await assert.rejects(preview, /\.ipRanges: The output has no value/);
        });

        it("declares nothing until the certificates are signed", async () => {
            const project = await open({ environment: { PASSPHRASE: "correct horse battery" } });
            const buildGateway = (whenSigned: string) => ({
                type: "portcullis:GatewayTls",
                properties: {
                    namespace: "infrastructure",
                    gatewayClassName: "cilium",
                    issuer: { kind: "ClusterIssuer", name: "vault" },
                    listeners: [{ name: "shop", hostname: "shop.example.org" }],
                    whenSigned,
                },
            });
            const urns = await previewResources(project, {
                pki: {
                    type: "portcullis:OfflineAuthority",
                    properties: {
                        organization: "Example",
                        country: "FR",
                        intermediate: {
                            privateKeyFile: { path: "key.pem", passphraseVariable: "PASSPHRASE" },
                        },
                        server: { dnsNames: ["vault.example.org"] },
                    },
                },
                later: buildGateway("${pki.stage}"),
                now: buildGateway("signed"),
            });
            const countNamed = (name: string) => urns.filter((urn) => urn.includes(`::${name}`)).length;
            assert.equal(countNamed("later"), 1);
            assert.ok(countNamed("now") > 1);
        });
    });
});
