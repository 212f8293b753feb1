/**
 * Runs the `ssh` quickstart: only one IAM role can log in to a fleet's machines (workers), with five-minute
 * certificates from a Lambda function (the signer).
 */
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Deployment } from "@pulumi/pulumi/automation";
import { z } from "zod";
import { shellQuote } from "../../../provider/shared/text/shell-quote";
import { signerResponseSchema } from "../../../workloads/ssh/certificates/signer-response";
import { generateKeyPair, type KeyPair } from "../../../workloads/ssh/login/key-pair";
import { Lambda } from "../../../test/support/aws/lambda";
import { startLiveAws } from "../../../test/support/aws/live-aws";
import { runPortcullis, type Ended } from "../../../test/support/shared/portcullis";
import { tryLogin } from "../../../test/support/ssh/ssh-authority";
import { findSshCluster, startSshCluster, type SshCluster } from "../../../test/support/ssh/ssh-cluster";
import { startLambdaApi } from "../../../test/support/ssh/ssh-signer";
import { getKeepFolder } from "../outscale/keep-folder";
import { runPulumiProgram } from "../program";
import { openQuickstartStack } from "../stack";
import {
    runUp,
    requireProgram,
    runRefusedStep,
    runStep,
    formatTable,
    type QuickstartContext,
    type SuggestedEdit,
} from "../steps";

export const readSource = (): string => readFileSync("examples/reference/ssh-certificates.ts", "utf8");

/** The role that the program allows, and one that it does not. */
const [ALLOWED_ROLE, OTHER_ROLE] = ["cluster-master", "web"];
const OLD_CA_LINE = 'authorities: ["2026"],';
const NEW_CA_LINE = 'authorities: ["2027"],';

export const suggestedEdit: SuggestedEdit = {
    original: OLD_CA_LINE,
    replacement: 'authorities: ["2026", "2027"],',
    outcome: "Then both CAs sign, until every worker trusts the new one.",
};

export async function runSteps(context: QuickstartContext): Promise<void> {
    const { print } = context;
    const sshPrograms = await requireProgram(context, "OpenSSH and moto", "a minute", findSshCluster);
    const cluster = await runStep(context, "starting three machines (workers), each a real sshd", () =>
        startSshCluster(sshPrograms, { count: 3, tag: { key: "TrustSSHCertificates", value: "ssh/dev" } }),
    );
    const [key, otherKey] = [await generateKeyPair("ed25519"), await generateKeyPair("ed25519")];
    const accessBefore = await tryWorkers(cluster, key, []);

    const lambda = new Lambda(mkdtempSync(join(tmpdir(), "functions-")), cluster.environment);
    const { url } = cluster.moto;
    const ssm = cluster.systemsManager.endpoint;
    const liveAws = await startLiveAws({ dynamodb: url, secretsManager: url, kms: url, ssm }, lambda);
    const stack = await openQuickstartStack(context, {
        project: "ssh",
        providers: ["aws"],
        config: { "aws:region": "eu-west-3" },
        environment: { PORTCULLIS_AWS_HOOK: liveAws.address },
    });
    const { outputs } = await runUp(context, stack, "pulumi up, on an emulated AWS");
    const signerArn = String(outputs.signer?.value);

    const allowedRoles = findAllowedRoles(await stack.exportState(), signerArn);
    const getRoleEnvironment = await startSigner(cluster, lambda, allowedRoles);
    const directory = mkdtempSync(join(tmpdir(), "machine-"));
    const whoami = (role: string): Promise<Ended> =>
        runPortcullis(["ssh", "exec", signerArn, "--", "whoami"], {
            directory,
            environment: getRoleEnvironment(role),
        });
    const result = await runStep(context, "portcullis ssh exec, on a machine with the role", () =>
        whoami(ALLOWED_ROLE),
    );
    if (result.code !== 0) throw new Error(`The role ${ALLOWED_ROLE} could not log in: ${result.err}`);
    print(`\nA machine with the role "${ALLOWED_ROLE}" needs no SSH key to log in:\n`);
    print("  portcullis ssh exec $(pulumi stack output signer) -- whoami\n");
    print(result.out.replace(/^(?=.)/gm, "  "));

    const accessRows = await runStep(context, "trying other logins", async () => {
        const { certificates } = signerResponseSchema.parse(
            await lambda.invoke(signerArn, { publicKey: key.publicKey }),
        );
        if ((await whoami(OTHER_ROLE)).code === 0)
            throw new Error(`The role ${OTHER_ROLE} logged in, although the program does not allow it.`);
        return [
            ["any key, before the deployment", accessBefore],
            [
                "a key with the role's certificate, for five minutes",
                await tryWorkers(cluster, key, certificates),
            ],
            ["the same key without it", await tryWorkers(cluster, key, [])],
            ["a stolen certificate, with another key", await tryWorkers(cluster, otherKey, certificates)],
            [`the role "${OTHER_ROLE}"`, "gets no certificate"],
        ] as const;
    });
    print(`\nWho can log in:\n${formatTable(accessRows)}`);

    print("\nNow somebody replaces the CA, before any worker trusts the new one:");
    print(`\n  ${NEW_CA_LINE}\n`);
    const program = () =>
        Promise.resolve(runPulumiProgram(context.program, (text) => text.replace(OLD_CA_LINE, NEW_CA_LINE)));
    const preview = () => stack.preview({ program });
    print(await runRefusedStep(context, "pulumi preview, with that line", preview, /would lock out/));
    if (context.keepsRunning !== true) return;

    writeEnvFile(join(context.directory, "env"), { ...getRoleEnvironment(ALLOWED_ROLE), SIGNER: signerArn });
    print(`
To use the workers as "${ALLOWED_ROLE}", in another terminal in this folder:

     . ${getKeepFolder("ssh")}/env
     npx portcullis ssh status $SIGNER
     npx portcullis ssh exec $SIGNER -- whoami

That terminal then reaches the emulated AWS, and not your own account.`);
}

/** Writes a shell file that points a terminal at the emulators, overriding the user's AWS and proxy settings. */
function writeEnvFile(file: string, variables: Readonly<Record<string, string>>): void {
    const exported = {
        ...variables,
        AWS_CONFIG_FILE: "/dev/null",
        AWS_SHARED_CREDENTIALS_FILE: "/dev/null",
        AWS_EC2_METADATA_DISABLED: "true",
    };
    const lines = [
        "unset $(env | sed -n 's/^\\(AWS_[A-Z0-9_]*\\)=.*/\\1/p') SIGNER",
        'export no_proxy="127.0.0.1,${no_proxy:-$NO_PROXY}"',
        'export NO_PROXY="$no_proxy"',
        ...Object.entries(exported).map(([name, value]) => `export ${name}=${shellQuote(value)}`),
    ];
    writeFileSync(file, `${lines.join("\n")}\n`);
}

/** Tries to log in to every worker, and describes how many accepted the key. */
async function tryWorkers(
    { workers }: SshCluster,
    { privateKey }: KeyPair,
    certificates: readonly string[],
): Promise<string> {
    const attempts = await Promise.all(workers.map(({ ssh }) => tryLogin(ssh, privateKey, certificates)));
    const count = attempts.filter((result) => result === "in").length;
    return count === 0 ? "refused by all" : `accepted by ${count} of ${workers.length}`;
}

/** Serves the signer through an emulated Lambda API. Returns a function that builds a role's AWS environment. */
async function startSigner(
    cluster: SshCluster,
    lambda: Lambda,
    allowedRoles: readonly string[],
): Promise<(role: string) => Readonly<Record<string, string>>> {
    const api = await startLambdaApi(({ functionArn, headers, event }) => {
        // In the emulated account, a role's access key id is the role's name.
        const [, role = ""] = /Credential=([^/]+)\//.exec(headers.authorization ?? "") ?? [];
        return allowedRoles.includes(role) ? lambda.invoke(functionArn, event) : Promise.resolve(undefined);
    });
    return (role) => ({ ...cluster.environment, ...api.environment, AWS_ACCESS_KEY_ID: role });
}

const rolePolicySchema = z.object({
    type: z.literal("aws:iam/rolePolicy:RolePolicy"),
    inputs: z.object({ role: z.string(), policy: z.string() }),
});

/** Returns the roles whose policies in the stack allow invoking the function. */
function findAllowedRoles({ deployment }: Deployment, functionArn: string): readonly string[] {
    const { resources } = z.object({ resources: z.array(z.unknown()) }).parse(deployment);
    return resources.flatMap((resource) => {
        const { data } = rolePolicySchema.safeParse(resource);
        const { role, policy } = data?.inputs ?? { role: "", policy: "" };
        return policy.includes("lambda:InvokeFunction") && policy.includes(functionArn) ? [role] : [];
    });
}
