/** The policies of FederatedCredentials at work: who gets a role from a strict STS, and who may still make keys that last. */
import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import {
    describeGate,
    type TrustedProvider,
    type TrustingRole,
} from "../../../components/aws/federated-credentials/access";
import {
    buildGuardPolicy,
    buildOidcTrust,
    buildSamlTrust,
    type TrustConditions,
} from "../../../components/aws/federated-credentials/policies";
import { evaluateTrustPolicy, parseTrustPolicy } from "../../../emulators/aws/sts/trust-policy";
import {
    summarizeMetadata,
    withFormerKeys,
} from "../../../components/aws/federated-credentials/saml-metadata";
import { admitsCaller, type Caller } from "../../../provider/shared/access/admits";
import { findSimulator, simulate, type Simulator } from "../../oracles/aws/iam-simulate";
import { makeSamlProvider, type Claims } from "../../support/aws/sign-in/saml-responses";
import { foundOrSkip } from "../../support/shared/skip";
import { assume, PROVIDER, ROLE, startFederation, type Federation } from "../../support/aws/sts";

const EVERYTHING = { Sid: "All", Effect: "Allow", Action: ["*"], Resource: ["*"] };

/** What the check of lock-outs believes, which each case compares with what STS does. */
const gateAdmits = (provider: TrustedProvider, role: Omit<TrustingRole, "name">, caller: Caller) =>
    admitsCaller(describeGate("sso", provider, [{ ...role, name: "Deploy" }]), caller, new Date());
const trustingSaml = (metadata: string, formerMetadata?: string): TrustedProvider => ({
    samlName: "Staff",
    documents: { metadata, formerMetadata },
});

describe("roles of FederatedCredentials", function () {
    let federation: Federation;

    before(async () => {
        federation = await startFederation();
    });
    after(async () => {
        await federation.sts.stop();
    });

    /** How somebody fares whom the identity provider sends with these claims. */
    async function outcome(
        args: TrustConditions,
        claims: Partial<Claims>,
        regions?: string[],
    ): Promise<string> {
        const { sts, respond } = federation;
        sts.account.putRole({
            arn: ROLE,
            trustPolicy: buildSamlTrust(
                PROVIDER,
                args,
                regions === undefined ? {} : { signInRegions: regions },
            ),
        });
        return (await assume(sts, respond(claims))).outcome;
    }

    const REGIONAL = "https://eu-west-3.signin.aws.amazon.com/saml";
    const regional = { audience: REGIONAL, recipient: REGIONAL };
    const alice = { sessionName: "alice@example.org" };
    const source = { attributes: { SourceIdentity: "alice" } };
    const cases: [string, TrustConditions, Partial<Claims>, string[] | undefined, string][] = [
        ["somebody who signed in", {}, {}, undefined, "ok"],
        ["somebody by a region's page", {}, regional, undefined, "ok"],
        ["somebody by the page of a region that is named", {}, regional, ["eu-west-3"], "ok"],
        ["nobody by another region's", {}, regional, ["eu-west-1"], "AccessDenied"],
        ["the name of a session that is meant", { sessionNames: ["*@example.org"] }, alice, undefined, "ok"],
        ["no other name", { sessionNames: ["*@example.com"] }, alice, undefined, "AccessDenied"],
        ["a source identity where it is asked for", { sourceIdentities: ["al*"] }, source, undefined, "ok"],
        ["none of another", { sourceIdentities: ["bob"] }, source, undefined, "AccessDenied"],
        ["nobody without one", { sourceIdentities: ["*"] }, {}, undefined, "AccessDenied"],
        ["nobody with one where none is asked for", {}, source, undefined, "AccessDenied"],
    ];
    for (const [who, args, claims, regions, expected] of cases) {
        it(`take ${who}`, async () => {
            assert.equal(await outcome(args, claims, regions), expected);
            const role = { ...args, ...(regions && { signInRegions: regions }) };
            const caller = {
                sessionName: claims.sessionName ?? "alice",
                sourceIdentity: claims.attributes?.SourceIdentity ?? "",
                signInRegion: claims.recipient === REGIONAL ? "eu-west-3" : "global",
            };
            assert.equal(gateAdmits(trustingSaml(federation.idp.metadata), role, caller), expected === "ok");
        });
    }

    it("take whom either key vouches for, while the identity provider changes its own", async () => {
        const { sts, idp, respond } = federation;
        const renewed = await makeSamlProvider(idp.entityId);
        const fresh = (): string => renewed.respond({ roles: [`${ROLE},${PROVIDER}`] });
        const both = async (): Promise<string[]> => [
            (await assume(sts, respond())).outcome,
            (await assume(sts, fresh())).outcome,
        ];
        sts.account.putRole({ arn: ROLE, trustPolicy: buildSamlTrust(PROVIDER, {}, {}) });
        assert.deepEqual(await both(), ["ok", "InvalidIdentityToken"]);
        const metadata = withFormerKeys(renewed.metadata, idp.metadata);
        sts.account.putSamlProvider({ arn: PROVIDER, metadata });
        assert.deepEqual(await both(), ["ok", "ok"]);
        sts.account.putSamlProvider({ arn: PROVIDER, metadata: renewed.metadata });
        assert.deepEqual(await both(), ["InvalidIdentityToken", "ok"]);
        sts.account.putSamlProvider({ arn: PROVIDER, metadata: idp.metadata });
    });

    it("take the same issuers and keys as the check of lock-outs", async () => {
        const { sts, idp } = federation;
        const [renewed, stranger] = [await makeSamlProvider(), await makeSamlProvider("https://example.org")];
        sts.account.putRole({ arn: ROLE, trustPolicy: buildSamlTrust(PROVIDER, {}, {}) });
        for (const [current, former] of [[stranger], [renewed], [renewed, idp], [idp]] as const) {
            const metadata = withFormerKeys(current.metadata, former?.metadata ?? current.metadata);
            sts.account.putSamlProvider({ arn: PROVIDER, metadata });
            const provider = trustingSaml(current.metadata, former?.metadata);
            for (const signer of [idp, renewed, stranger]) {
                const signingKey = summarizeMetadata(signer.metadata)?.certificates[0]?.keyId ?? "";
                for (const issuer of [idp.entityId, stranger.entityId]) {
                    const answer = await assume(
                        sts,
                        signer.respond({ roles: [`${ROLE},${PROVIDER}`], issuer }),
                    );
                    assert.equal(gateAdmits(provider, {}, { issuer, signingKey }), answer.outcome === "ok");
                }
            }
        }
    });

    it("take named subjects of one client by OpenID Connect", () => {
        const provider = "arn:aws:iam::123456789012:oidc-provider/sso.example.org/realms/main";
        const policy = parseTrustPolicy(buildOidcTrust(provider, { subjects: ["f:1:*"] }, ["aws-cli"]));
        const verdict = (aud: string, sub: string) =>
            evaluateTrustPolicy(policy, {
                provider,
                action: "sts:AssumeRoleWithWebIdentity",
                context: new Map([
                    ["sso.example.org/realms/main:aud", [aud]],
                    ["sso.example.org/realms/main:sub", [sub]],
                ]),
            });
        assert.deepEqual(verdict("aws-cli", "f:1:alice"), { allowed: true, unsupported: [] });
        assert.deepEqual(verdict("other", "f:1:alice"), { allowed: false, unsupported: [] });
        assert.deepEqual(verdict("aws-cli", "f:2:alice"), { allowed: false, unsupported: [] });
        const oidc = { issuer: "https://sso.example.org/realms/main", clientIds: ["aws-cli"] };
        for (const clientId of ["aws-cli", "other"]) {
            for (const subject of ["f:1:alice", "f:2:alice", "F:1:alice"]) {
                const isAdmitted = gateAdmits({ oidc }, { subjects: ["f:1:*"] }, { clientId, subject });
                assert.equal(isAdmitted, verdict(clientId, subject).allowed);
            }
        }
    });
});

describe("the guard against long-lived keys", function () {
    this.timeout(240_000);
    let simulator: Simulator;

    before(async function () {
        simulator = foundOrSkip(this, await findSimulator());
    });

    const ADMIN = "arn:aws:iam::123456789012:role/admin";
    const BREAK_GLASS = "arn:aws:iam::123456789012:role/break-glass";
    const USER = "arn:aws:iam::123456789012:user/bob";
    const PASS = ["arn:aws:iam::*:role/break-glass", "arn:aws:iam::*:user/rescue"];
    /** Of somebody who may do everything but for the guard. */
    const attempt = (principal: string, action: string, resource = USER) => ({
        principal,
        action,
        resource,
        context: { "aws:PrincipalArn": principal },
        identityPolicy: {
            Version: "2012-10-17",
            Statement: [EVERYTHING, ...buildGuardPolicy(PASS).Statement],
        },
    });

    it("denies them to everybody but for break-glass, and denies nothing else", async () => {
        const lasting = buildGuardPolicy(["arn:aws:iam::123456789012:root"]).Statement.flatMap((statement) =>
            "Action" in statement ? statement.Action : [],
        );
        assert.deepEqual(
            await simulate(
                simulator,
                lasting.map((action) => attempt(ADMIN, action)),
            ),
            lasting.map(() => "ExplicitlyDenied"),
        );
        const others = [
            ...lasting.map((action) => attempt(BREAK_GLASS, action)),
            // Federated people have no second factor that AWS knows of: they go on working all the same.
            attempt(ADMIN, "iam:DeleteAccessKey"),
            attempt(ADMIN, "iam:CreateRole", "arn:aws:iam::123456789012:role/new"),
            attempt(ADMIN, "s3:GetObject", "arn:aws:s3:::bucket/object"),
            // What `aws login` needs.
            ...["signin:AuthorizeOAuth2Access", "signin:CreateOAuth2Token"].map((action) =>
                attempt(
                    ADMIN,
                    action,
                    "arn:aws:signin:eu-west-3:123456789012:oauth2/public-client/localhost",
                ),
            ),
        ];
        assert.deepEqual(
            await simulate(simulator, others),
            others.map(() => "Allowed"),
        );
    });

    it("lets nobody else make, change or remove what may pass it", async () => {
        const changes = [
            ...[
                "CreateRole",
                "DeleteRole",
                "UpdateAssumeRolePolicy",
                "UpdateRole",
                "AttachRolePolicy",
                "DetachRolePolicy",
                "PutRolePolicy",
                "DeleteRolePolicy",
                "PutRolePermissionsBoundary",
                "TagRole",
                "PassRole",
            ].map((action) => attempt(ADMIN, `iam:${action}`, BREAK_GLASS)),
            ...[
                "UpdateUser",
                "DeleteUser",
                "DeleteAccessKey",
                "UpdateAccessKey",
                "DeleteLoginProfile",
                "DeactivateMFADevice",
                "DetachUserPolicy",
                "PutUserPolicy",
                "PutUserPermissionsBoundary",
            ].map((action) => attempt(ADMIN, `iam:${action}`, "arn:aws:iam::123456789012:user/rescue")),
        ];
        assert.deepEqual(
            await simulate(simulator, changes),
            changes.map(() => "ExplicitlyDenied"),
        );
        const allowed = [
            attempt(BREAK_GLASS, "iam:UpdateAssumeRolePolicy", BREAK_GLASS),
            ...["iam:GetRole", "iam:ListRolePolicies", "sts:AssumeRole"].map((action) =>
                attempt(ADMIN, action, BREAK_GLASS),
            ),
            attempt(ADMIN, "iam:DetachRolePolicy", ADMIN),
        ];
        assert.deepEqual(
            await simulate(simulator, allowed),
            allowed.map(() => "Allowed"),
        );
    });
});
