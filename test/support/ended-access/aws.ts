/** Somebody who keeps every proof of identity and every session, and asks the emulated STS and the IAM simulator. */
import assert from "node:assert/strict";
import { GetCallerIdentityCommand, STSClient, STSServiceException } from "@aws-sdk/client-sts";
import type { RunningSts } from "../../../emulators/aws/sts";
import type { AwsMock } from "../../../tools/services/aws/mock";
import { errorResponse } from "../../../tools/services/aws/mock/calls";
import { simulate, type Simulator } from "../../oracles/aws/iam-simulate";
import { IAM, readIam } from "../aws/existing-account/iam";
import { callIam } from "../aws/lives/account";
import { callSts, textIn, type StsAnswer } from "../aws/sts";
import { readPolicyText, readText } from "../aws/xml";
import type { Holder, Outage } from "./suite";

process.env.AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED ??= "true";

export interface Account {
    readonly aws: AwsMock;
    readonly sts: RunningSts;
    readonly simulator: Simulator;
}

/** The parameters of AssumeRoleWithSAML or AssumeRoleWithWebIdentity that prove who signs in. */
export type Proof = Readonly<Record<string, string>>;

interface Session {
    readonly role: string;
    readonly answer: StsAnswer;
    readonly issuedAt: Date;
}

/** Whether a holder is reading IAM, in place of AWS's own STS. An outage does not stop that. */
let isHolderReading = false;

function readAsHolder<T>(read: () => Promise<T>): Promise<T> {
    isHolderReading = true;
    return read().finally(() => (isHolderReading = false));
}

/** Makes IAM unavailable to Pulumi and the AWS CLI. */
export function createIamOutage(aws: AwsMock): Outage {
    let end = (): void => undefined;
    const begin = () =>
        aws.use({
            "iam:*": (call, next) =>
                isHolderReading ? next() : errorResponse(call, "ServiceUnavailable", "No.", 503),
        });
    return { begin: () => Promise.resolve((end = begin())), end: () => Promise.resolve().then(end) };
}

export class AwsHolder implements Holder {
    readonly #proofs: Proof[] = [];
    readonly #sessions: Session[] = [];
    #passedMs = 0;

    /** @param prove asks the identity provider, and returns undefined if it refuses */
    constructor(
        private readonly account: Account,
        private readonly roles: readonly string[],
        private readonly prove: () => Promise<Proof | undefined>,
        readonly listed: RegExp,
    ) {}

    /** Ages what the holder has. The identity provider keeps the real time, so a new proof is tried at that time. */
    pass(seconds: number): Promise<void> {
        this.#passedMs += seconds * 1_000;
        return Promise.resolve();
    }

    async signsIn(): Promise<boolean> {
        await readAsHolder(() => this.#copyTrustToSts());
        const [kept, fresh] = [this.#proofs.at(-1), await this.prove()];
        if (fresh !== undefined) this.#proofs.push(fresh);
        const count = this.#sessions.length;
        for (const role of this.roles) {
            if (kept !== undefined) await this.#assume(role, kept, this.#passedMs);
            if (fresh !== undefined) await this.#assume(role, fresh, 0);
        }
        return this.#sessions.length > count;
    }

    /** Whether STS still knows one of the sessions, and the role's policies let it list the buckets. */
    async keepsAccess(): Promise<boolean> {
        const attempts = [];
        for (const session of this.#sessions) {
            if (!(await this.#isValid(session))) continue;
            attempts.push({
                principal: textIn(session.answer, "Arn"),
                action: "s3:ListAllMyBuckets",
                resource: "*",
                context: { "aws:TokenIssueTime": session.issuedAt.toISOString() },
                identityPolicy: await readAsHolder(() => this.#readRights(session.role)),
            });
        }
        const verdicts = await simulate(this.account.simulator, attempts);
        for (const verdict of verdicts) assert.match(verdict, /^(Allowed|\w+Denied)$/);
        return verdicts.includes("Allowed");
    }

    async #copyTrustToSts(): Promise<void> {
        const { aws, sts } = this.account;
        const { providers, roles } = await readIam(aws);
        for (const [arn, { SAMLMetadataDocument: document = [] }] of Object.entries(providers))
            if (document.length > 0) sts.account.putSamlProvider({ arn, metadata: document.join("") });
        for (const [name, { trust, settings }] of Object.entries(roles)) {
            const maxSessionDuration = Number(settings.MaxSessionDuration?.join(""));
            sts.account.putRole({ arn: `${IAM}role/${name}`, trustPolicy: trust, maxSessionDuration });
        }
    }

    /** Asks for the longest session that the role allows. */
    async #assume(role: string, proof: Proof, offsetMs: number): Promise<void> {
        const { sts } = this.account;
        const RoleArn = `${IAM}role/${role}`;
        const DurationSeconds = String(sts.account.findRole(RoleArn)?.maxSessionDuration);
        const action = "SAMLAssertion" in proof ? "AssumeRoleWithSAML" : "AssumeRoleWithWebIdentity";
        const answer = await this.#at(offsetMs, () =>
            callSts(sts, action, { ...proof, RoleArn, DurationSeconds }),
        );
        if (answer.outcome === "ok")
            this.#sessions.push({ role, answer, issuedAt: new Date(Date.now() + offsetMs) });
        else assert.match(answer.outcome, /^(AccessDenied|ExpiredToken|InvalidIdentityToken)/, answer.body);
    }

    async #isValid({ answer }: Session): Promise<boolean> {
        const client = new STSClient({
            endpoint: this.account.sts.endpoint,
            region: "us-east-1",
            defaultsMode: "standard",
            systemClockOffset: this.#passedMs,
            credentials: {
                accessKeyId: textIn(answer, "AccessKeyId"),
                secretAccessKey: textIn(answer, "SecretAccessKey"),
                sessionToken: textIn(answer, "SessionToken"),
            },
        });
        try {
            await this.#at(this.#passedMs, () => client.send(new GetCallerIdentityCommand({})));
            return true;
        } catch (error) {
            if (error instanceof STSServiceException && error.name.startsWith("ExpiredToken")) return false;
            throw error;
        } finally {
            client.destroy();
        }
    }

    /** Joins the role's policies in IAM into one. */
    async #readRights(role: string): Promise<object> {
        const { aws } = this.account;
        const { attached = [], inline = {} } = (await readIam(aws)).roles[role] ?? {};
        const policies = Object.values(inline);
        for (const PolicyArn of attached) {
            const VersionId = readText(await callIam(aws, "GetPolicy", { PolicyArn }), "DefaultVersionId");
            const version = await callIam(aws, "GetPolicyVersion", { PolicyArn, VersionId });
            policies.push(JSON.parse(readPolicyText(version, "Document")));
        }
        // IAM has validated them.
        const Statement = policies.flatMap((policy) => (policy as { Statement: unknown }).Statement);
        return { Version: "2012-10-17", Statement };
    }

    async #at<T>(offsetMs: number, work: () => Promise<T>): Promise<T> {
        const { faults } = this.account.sts;
        faults.clockOffsetMs = offsetMs;
        return work().finally(() => (faults.clockOffsetMs = 0));
    }
}
