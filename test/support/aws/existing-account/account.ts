/** Gives each test an empty IAM in the mock, and stacks on the real engine with the real AWS provider. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import { afterEach, before, beforeEach } from "mocha";
import { toExportedState } from "../../../../provider/engine/state/exported-state";
import { FederatedCredentials, type FederatedCredentialsArgs } from "../../../../sdk/aws";
import { buildAwsIsolationEnvironment } from "../../../../tools/pulumi/aws-isolation";
import { findPulumi } from "../../../../tools/pulumi/cli";
import { openStack, type EngineStack } from "../../../../tools/pulumi/engine";
import type { Report } from "../../../../tools/pulumi/events";
import { choosePlugins } from "../../../../tools/pulumi/plugins";
import { buildEngineEnvironment } from "../../../../tools/pulumi/workspace";
import { startAwsMock, type AwsMock } from "../../../../tools/services/aws/mock";
import { findMoto, type Moto } from "../../../../tools/services/aws/moto";
import { REGION } from "../../../../tools/services/aws/moto-calls";
import { changesOf, OPENING } from "../../shared/deployment";
import { withEnvironment } from "../../shared/environment";
import { requireProviders } from "../../shared/providers";
import { failureOf } from "../../shared/secrets";
import { foundOrSkip } from "../../shared/skip";
import { assertFinding, runChecks } from "../../status/findings";
import { awsCliIn, findAwsCli } from "../aws-cli";
import { readIam } from "./iam";

/** The arguments of a FederatedCredentials called "github", or a function that declares other resources. */
type Program = FederatedCredentialsArgs | (() => void);

export interface Said {
    readonly text: string;
    readonly warnings: readonly string[];
}

export interface Account {
    readonly aws: AwsMock;
    openStack(): Promise<AccountStack>;
}

/** Call it in a suite. */
export function useAccount(): Account {
    let moto: Moto;
    let aws: AwsMock;
    let directory: string;
    before(async function () {
        this.timeout(OPENING);
        moto = foundOrSkip(this, await findMoto());
        foundOrSkip(this, await findAwsCli());
        await requireProviders(this, "aws");
    });
    beforeEach(async () => {
        directory = mkdtempSync(join(tmpdir(), "portcullis-existing-"));
        aws = await startAwsMock(moto);
    });
    afterEach(async () => {
        await aws.end();
        rmSync(directory, { recursive: true, force: true });
    });
    return {
        get aws() {
            return aws;
        },
        openStack: () => openAccountStack(aws, mkdtempSync(join(directory, "stack-"))),
    };
}

async function openAccountStack(aws: AwsMock, directory: string): Promise<AccountStack> {
    const common = { cli: await findPulumi(), workDir: process.cwd() };
    const plugins = await choosePlugins(["aws"], { ...common, awsMock: aws });
    const program = () => Promise.resolve();
    const engine = await openStack({
        ...common,
        project: "shop",
        stack: "prod",
        program,
        directory,
        plugins,
    });
    await awsCliIn(join(directory, "bin"));
    return new AccountStack(aws, engine, directory, buildAwsIsolationEnvironment(plugins, process.env));
}

export class AccountStack {
    constructor(
        private readonly aws: AwsMock,
        private readonly engine: EngineStack,
        private readonly directory: string,
        private readonly isolation: Readonly<Record<string, string>>,
    ) {}

    /** Previews and then updates, as `pulumi up` does. The text is the preview's, and the warnings are of both. */
    async up(program: Program): Promise<Said> {
        const preview = await this.preview(program);
        const update = await this.upWithoutPreview(program);
        return { text: preview.text, warnings: [...preview.warnings, ...update.warnings] };
    }

    async upWithoutPreview(program: Program, refresh = false): Promise<Said> {
        return toSaid(await this.run("up", program, refresh));
    }

    /** Returns the preview's refusal. An update that skips the preview must be refused too, and leave IAM as it is. */
    async expectRefusal(program: Program, refresh = false): Promise<string> {
        const objects = await readIam(this.aws);
        const preview = await failureOf(this.run("preview", program));
        const update = await failureOf(this.run("up", program, refresh));
        assert.deepEqual(await readIam(this.aws), objects);
        assert.equal(findConfirmation(update.message), findConfirmation(preview.message), update.message);
        return preview.message;
    }

    async preview(program: Program): Promise<Said> {
        return toSaid(await this.run("preview", program));
    }

    async assertSettled(program: Program): Promise<void> {
        const preview = await this.run("preview", program);
        assert.deepEqual([changesOf(preview), toSaid(preview).warnings], [{}, []], preview.stdout);
    }

    /** Runs the checks of `status --live`. */
    async assertNoDrift(): Promise<void> {
        const { resources } = toExportedState(await this.engine.exportState(), "the state");
        assertFinding(await runChecks(resources, this.aws.environment), "github drift", "ok");
    }

    /** Follows "Remove the roles" in docs/operate/aws.md. */
    async destroy(args: FederatedCredentialsArgs): Promise<void> {
        await this.run("up", { ...args, deletionProtection: false });
        await withEnvironment(this.isolation, () => this.engine.destroy());
    }

    /** Runs commands in the project's folder, with `pulumi` for this stack and `aws` for the mock. */
    async runShell(script: string): Promise<string> {
        const { stdout } = await promisify(execFile)("sh", ["-ec", script], {
            cwd: join(this.directory, "project"),
            env: {
                ...buildEngineEnvironment(this.directory),
                ...this.aws.environment,
                AWS_DEFAULT_REGION: REGION,
                HOME: this.directory,
                PATH: [join(this.directory, "bin"), process.env.PATH].join(delimiter),
            },
            timeout: 120_000,
        });
        return stdout;
    }

    private run(operation: "preview" | "up", declared: Program, refresh = false) {
        const program = () => {
            if (typeof declared === "function") declared();
            else new FederatedCredentials("github", declared);
            return Promise.resolve();
        };
        return withEnvironment(this.isolation, () =>
            this.engine[operation]({ program, diff: true, refresh }),
        );
    }
}

function findConfirmation(refusal: string): string | undefined {
    return /allowLockout:\s+"(.+?)"/.exec(refusal)?.[1];
}

/** Adds the `allowLockout` that a refusal prints. */
export function confirm(args: FederatedCredentialsArgs, refusal: string): FederatedCredentialsArgs {
    return { ...args, allowLockout: findConfirmation(refusal) ?? assert.fail(refusal) };
}

function toSaid({ diagnostics }: Report): Said {
    return {
        text: diagnostics.map(({ message }) => message).join("\n"),
        warnings: diagnostics.filter(({ severity }) => severity === "warning").map(({ message }) => message),
    };
}
