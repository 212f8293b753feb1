/** Follows the emergency pages for the federation example, with the real AWS provider and CLI on mocks. */
import assert from "node:assert/strict";
import { createHash, X509Certificate } from "node:crypto";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { after, before, describe, it } from "mocha";
import { findPulumi } from "../../../tools/pulumi/cli";
import { choosePlugins } from "../../../tools/pulumi/plugins";
import type { Keycloak } from "../../../tools/services/aws/keycloak";
import { startAwsMock, type AwsMock } from "../../../tools/services/aws/mock";
import { findMoto } from "../../../tools/services/aws/moto";
import { findSimulator } from "../../oracles/aws/iam-simulate";
import { putAwsCli } from "../../support/aws/aws-cli";
import { POWER_USER } from "../../support/aws/existing-account/iam";
import { OIDC_CLIENT } from "../../support/aws/sign-in/keycloak-realm";
import { useKeycloak } from "../../support/aws/sign-in/keycloak-server";
import { makeSamlProvider, type SamlIdentityProvider } from "../../support/aws/sign-in/saml-responses";
import { signInScene, type SignInScene } from "../../support/aws/sign-in/sign-in-scene";
import { AwsHolder, createIamOutage, type Account } from "../../support/ended-access/aws";
import { addRealms, ID_TOKEN_SECONDS, ISSUER } from "../../support/ended-access/aws-keycloak";
import { assertAccessEnds, formatDetails } from "../../support/ended-access/suite";
import { OPENING } from "../../support/shared/deployment";
import { shellBlocks } from "../../support/shared/pages";
import { requireProviders } from "../../support/shared/providers";
import { assertFails, useExampleProject } from "../../support/shared/sdk/example-project";
import type { Workstation } from "../../support/shared/sdk/workstation";
import { foundOrSkip } from "../../support/shared/skip";

const PROVIDER = "arn:aws:iam::123456789012:saml-provider/keycloak";
const ROLE = "arn:aws:iam::123456789012:role/deployer";
/** The default `maxSessionDuration`. */
const SESSION_SECONDS = 3_600;
/** How long AWS accepts a SAML assertion. */
const ASSERTION_SECONDS = 300;
const CHECK_LIVE = "pulumi stack export | portcullis status --state - --live";
const SAML_IS_UNKNOWN = /whom the identity provider gives these roles/;

describe("sign-in to AWS on a bad day", function () {
    this.timeout(OPENING);
    const { directory, open } = useExampleProject("aws");
    const ends: (() => unknown)[] = [];
    let scene: SignInScene;
    let workstation: Workstation;
    let awsMock: AwsMock;
    /** Has the key that AWS trusts. */
    let signer: SamlIdentityProvider;

    /** Gives the emulated STS what IAM has now, and returns the commands with the variables that lead there. */
    async function directToSts(commands: string): Promise<string> {
        const metadata = await workstation.run(
            `aws iam get-saml-provider --saml-provider-arn ${PROVIDER} --query SAMLMetadataDocument --output text`,
        );
        const trustPolicy = await workstation.run(
            "aws iam get-role --role-name deployer --query Role.AssumeRolePolicyDocument",
        );
        scene.sts.account.putSamlProvider({ arn: PROVIDER, metadata });
        scene.sts.account.putRole({ arn: ROLE, trustPolicy });
        return [...Object.entries(scene.environment).map((pair) => pair.join("=")), commands].join(" ");
    }

    before(async function () {
        await requireProviders(this, "aws");
        await putAwsCli(this, join(directory, "programs"));
        awsMock = await startAwsMock(foundOrSkip(this, await findMoto()));
        ends.push(() => awsMock.end());
        scene = await signInScene();
        ends.push(() => scene.end());
        signer = scene.signer;
        Object.assign(scene.claims, {
            roles: [`${ROLE},${PROVIDER}`],
            attributes: { SourceIdentity: "ada" },
        });
        workstation = await open(
            await choosePlugins(["aws"], { cli: await findPulumi(), workDir: process.cwd(), awsMock }),
        );
        workstation.setVariables({
            AWS_MAX_ATTEMPTS: "2",
            AWS_CONFIG_FILE: join(directory, "aws-config"),
            AWS_SHARED_CREDENTIALS_FILE: join(directory, "aws-credentials"),
        });
        workstation.write("metadata.xml", scene.signer.metadata);
        // The mock account is in no organisation, and this machine's keyring is not the test's.
        workstation.edit("index.ts", /guard: .*/, "");
        workstation.edit("index.ts", "roleArn:", 'cache: "file", roleArn:');
        await workstation.run(
            `pulumi config set signInUrl ${scene.idp.urls.keycloak}\npulumi up --skip-preview`,
        );
    });
    after(async () => {
        for (const end of ends) await end();
    });

    const [download = "", deploy = "", check = ""] = shellBlocks(
        "docs/emergency/locked-out.md",
        "AWS refuses the sign-in",
    );
    let hasFailed = false;
    /** Repeats a failed update with `--refresh`, as the pages say. */
    async function update(command: string): Promise<void> {
        const refresh = hasFailed ? " --refresh" : "";
        hasFailed = true;
        await workstation.run(command.trim() + refresh);
        hasFailed = false;
    }
    async function switchKey(): Promise<void> {
        signer = await makeSamlProvider(signer.entityId);
        scene.posts.response = () => signer.respond(scene.claims);
    }
    /** The steps of "AWS refuses the sign-in". */
    const trustNewKey = [
        async () => {
            workstation.write("descriptor", signer.metadata);
            const url = pathToFileURL(join(workstation.project, "descriptor")).href;
            const refusal = await assertFails(
                workstation,
                download.replace(/https:\S+/, url),
                /would lock out/,
            );
            const [confirmation = ""] = /allowLockout: ".+?"/.exec(refusal) ?? [];
            workstation.edit("index.ts", "protect:", `${confirmation}, protect:`);
        },
        async () => {
            await update(deploy);
            workstation.edit("index.ts", /allowLockout: ".+?",/, "");
        },
    ];

    it("trusts the key that the identity provider has already switched to", async () => {
        await switchKey();
        await assertFails(workstation, await directToSts(check), /docs\/emergency\/locked-out\.md/);
        for (const step of trustNewKey) await step();
        assert.match(await workstation.run(await directToSts(check)), /assumed-role\/deployer\//);
    });

    it("undoes longer sessions, and names a policy that was attached by hand until it is detached", async () => {
        const policy = "--role-name deployer --policy-arn arn:aws:iam::aws:policy/AdministratorAccess";
        await workstation.run(`aws iam attach-role-policy ${policy}
            aws iam update-role --role-name deployer --max-session-duration 43200`);
        await assertFails(workstation, CHECK_LIVE, /can last 43200 seconds/);
        await workstation.run("pulumi up --refresh --skip-preview");
        const printed = await assertFails(workstation, CHECK_LIVE, /AdministratorAccess/);
        assert.doesNotMatch(printed, /43200/);
        await workstation.run(
            /`(aws iam detach-role-policy .*?)`/.exec(printed)?.[1] ?? assert.fail(printed),
        );
        await workstation.run(CHECK_LIVE);
    });

    it("is taken over after a lost state", async () => {
        const program = workstation.read("index.ts");
        await workstation.run("pulumi stack rm --force --preserve-config\npulumi stack init prod");
        workstation.edit("index.ts", "saml: {", `saml: { adoptArn: "${PROVIDER}",`);
        workstation.edit("index.ts", /managedPolicies:/g, "adopt: true, managedPolicies:");
        workstation.edit("index.ts", "roleArn:", "adopt: true, roleArn:");
        await workstation.run("pulumi up");
        workstation.write("index.ts", program);
        await workstation.run(
            `pulumi up\n${shellBlocks("docs/emergency/lost.md", "Compare the new state").join("")}`,
        );
    });

    describe("ends the access of", function () {
        const [revoke = "", checkRevocation = ""] = shellBlocks("docs/emergency/leaked.md", "An AWS session");
        let keycloak: Keycloak;
        useKeycloak(this, (started) => (keycloak = started));
        let realms: Awaited<ReturnType<typeof addRealms>>;
        let account: Account;

        const up = () => update("pulumi up --skip-preview");
        const readStatus = async () => formatDetails(await workstation.run("pulumi stack export"));
        const common = { carryOn: up, readStatus };
        async function revokeSessions(role: string): Promise<void> {
            // The policy's time has whole seconds.
            await sleep(1_000);
            const started = Date.now() - 1_000;
            const printed = await workstation.run((revoke + checkRevocation).replaceAll("deployer", role));
            const [, time = ""] = /"Deny"[^]*"aws:TokenIssueTime": "(.+)"/.exec(printed) ?? [];
            assert.ok(Date.parse(time) >= started && Date.parse(time) <= Date.now(), printed);
        }
        const deleteRevocation = (role: string) =>
            workstation.run(
                `aws iam delete-role-policy --role-name ${role} --policy-name AWSRevokeOlderSessions`,
            );

        before(async function () {
            account = { aws: awsMock, sts: scene.sts, simulator: foundOrSkip(this, await findSimulator()) };
            const twice = (...names: string[]) => names.flatMap((name) => [`${name}-1`, `${name}-2`]);
            const people = { saml: twice("unassigned", "robbed"), oidc: twice("disabled", "removed") };
            realms = await addRealms(keycloak, people);
            ends.push(realms.close);
            const clientIds = [OIDC_CLIENT];
            scene.sts.account.putOidcProvider({
                accountId: "123456789012",
                url: ISSUER,
                clientIds,
                keys: realms.keys,
            });
            const role = { managedPolicies: { work: POWER_USER } };
            const components = {
                saml: { saml: { name: "Staff", metadata: realms.metadata }, roles: { Deploy: role } },
                oidc: {
                    oidc: { issuer: ISSUER, clientIds },
                    roles: { people: { ...role, subjects: people.oidc } },
                },
            };
            const lines = Object.entries(components).map(
                ([name, args]) => `new FederatedCredentials("${name}", ${JSON.stringify(args)});`,
            );
            workstation.write("index.ts", [workstation.read("index.ts"), ...lines].join("\n"));
            await up();
        });

        for (const round of [1, 2]) {
            const hasOutage = round === 2;
            const ending = hasOutage ? ", after an outage" : "";

            it(`someone whom the identity provider has disabled, once their ID token expires${ending}`, async () => {
                const id = `disabled-${round}`;
                const holder = new AwsHolder(account, ["people"], realms.proveByOidc(id), new RegExp(id));
                await assertAccessEnds({
                    ...common,
                    covers: "identity provider",
                    // This row is only about new sign-ins.
                    holder: { signsIn: () => holder.signsIn(), listed: holder.listed },
                    steps: [() => realms.disable("oidc", id), () => realms.endSessions("oidc", id)],
                    wait: () => holder.pass(ID_TOKEN_SECONDS),
                    ...(hasOutage && { outage: realms.outage }),
                });
            });

            it(`a removed subject, once their session expires${ending}`, async () => {
                const id = `removed-${round}`;
                const holder = new AwsHolder(account, ["people"], realms.proveByOidc(id), new RegExp(id));
                const remove = () => {
                    workstation.edit("index.ts", `,"${id}"`, "");
                    return Promise.resolve();
                };
                await assertAccessEnds({
                    ...common,
                    covers: "AWS",
                    holder,
                    steps: [remove, up],
                    wait: () => holder.pass(SESSION_SECONDS),
                    ...(hasOutage && { outage: createIamOutage(awsMock) }),
                });
            });

            it(`someone without their SAML role, once their last assertion's session expires${ending}`, async () => {
                const id = `unassigned-${round}`;
                const holder = new AwsHolder(account, ["Deploy"], realms.proveBySaml(id), SAML_IS_UNKNOWN);
                await assertAccessEnds({
                    ...common,
                    covers: "AWS",
                    holder,
                    steps: [() => realms.takeRolesAway(id), () => realms.endSessions("saml", id)],
                    wait: () => holder.pass(ASSERTION_SECONDS + SESSION_SECONDS),
                    ...(hasOutage && { outage: realms.outage }),
                });
            });

            it(`a thief with a session, a password and an assertion${ending}`, async () => {
                const id = `robbed-${round}`;
                const holder = new AwsHolder(account, ["Deploy"], realms.proveBySaml(id), SAML_IS_UNKNOWN);
                await assertAccessEnds({
                    covers: "An AWS session",
                    holder,
                    steps: [
                        () => realms.resetPassword("saml", id),
                        () => realms.endSessions("saml", id),
                        () => revokeSessions("Deploy"),
                        async () => {
                            assert.ok(await holder.keepsAccess(), "The page no longer needs its second run.");
                            await holder.pass(ASSERTION_SECONDS);
                            await revokeSessions("Deploy");
                        },
                    ],
                    async carryOn() {
                        await up();
                        assert.equal(
                            await holder.keepsAccess(),
                            false,
                            "The update has lifted the revocation.",
                        );
                        assert.match(
                            await workstation.run(CHECK_LIVE),
                            /inline policy\s+AWSRevokeOlderSessions/,
                        );
                        await holder.pass(SESSION_SECONDS);
                        await deleteRevocation("Deploy");
                    },
                    readStatus,
                    ...(hasOutage && { outage: createIamOutage(awsMock) }),
                });
            });

            it(`a thief with the identity provider's signing key${ending}`, async () => {
                const [stolen, roles] = [signer, ["deployer", "reader"]];
                const claims = {
                    ...scene.claims,
                    roles: roles.map((role) => `${ROLE.replace("deployer", role)},${PROVIDER}`),
                };
                const forge = (attributes: Record<string, string>) => () =>
                    Promise.resolve({
                        SAMLAssertion: stolen.respond({ ...claims, attributes }),
                        PrincipalArn: PROVIDER,
                    });
                const der = new X509Certificate(stolen.certificate).publicKey.export({
                    type: "spki",
                    format: "der",
                });
                const listed = new RegExp(
                    `key ${createHash("sha256").update(der).digest("hex").slice(0, 8)}`,
                );
                // Only the deployer's role takes a source identity.
                const holders = [
                    new AwsHolder(account, ["deployer"], forge({ SourceIdentity: "ada" }), listed),
                    new AwsHolder(account, ["reader"], forge({}), listed),
                ];
                const askAll = async (question: "signsIn" | "keepsAccess") => {
                    const answers = [];
                    for (const holder of holders) answers.push(await holder[question]());
                    return answers;
                };
                assert.deepEqual(await askAll("signsIn"), [true, true]);
                await assertAccessEnds({
                    ...common,
                    covers: "An AWS session",
                    holder: {
                        signsIn: async () => (await askAll("signsIn")).includes(true),
                        keepsAccess: async () => (await askAll("keepsAccess")).includes(true),
                        listed,
                    },
                    steps: [switchKey, ...trustNewKey, ...roles.map((role) => () => revokeSessions(role))],
                    ...(hasOutage && { outage: createIamOutage(awsMock) }),
                });
                for (const role of roles) await deleteRevocation(role);
            });
        }
    });
});
