/** The scenario on AWS: a development Vault issues a certificate, and then a cluster outlives its leader. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { delimiter, dirname } from "node:path";
import { z } from "zod";
import { findOpenBao } from "../../tools/services/vault/programs";
import { makePgpHolders } from "../support/pki/pgp-holders";
import { packArchive } from "../support/vault/rehearsal/server-program";
import { Project, type Target } from "./project";
import type { Scenario } from "./run";
import { TUNNEL_ADDRESS, withTunnel } from "./tunnel";

const SERVER_NAME = "vault.example.org";
/** Leaves the user's own token file alone. */
const SIGN_IN = "VAULT_TOKEN=$(VAULT_TOKEN=none bao login -method=cert -token-only); export VAULT_TOKEN";
const text = z.string();
const fixtureSchema = z.object({
    vpcId: text,
    subnetIds: z.array(text),
    privateZoneId: text,
    bucket: text,
    topicArn: text,
    queueUrl: text,
});

export async function createAwsScenario(target: Target, signal: AbortSignal): Promise<Scenario> {
    const { account, environment, mock } = target;
    const region = environment.AWS_REGION ?? "";
    assert.ok(
        /^[a-z]{2}-[a-z]+-\d$/.test(region),
        "Set AWS_REGION to a commercial region with three zones, such as eu-west-3.",
    );
    assert.ok(
        process.platform === "linux" && process.arch === "x64",
        "Run this on Linux x86-64: the nodes get this machine's OpenBao.",
    );
    const server = await findOpenBao();
    if ("missing" in server) throw new Error(server.missing);
    const secondRegion = region === "eu-west-1" ? "eu-west-3" : "eu-west-1";
    const name = `acceptance-${randomBytes(3).toString("hex")}`;
    const project = new Project(target, signal);
    const variables = Object.assign(project.variables, {
        PATH: [dirname(server.command), environment.PATH].join(delimiter),
        AWS_DEFAULT_REGION: region,
        AWS_DEFAULT_OUTPUT: "text",
        VAULT_ADDR: TUNNEL_ADDRESS,
        VAULT_TLS_SERVER_NAME: SERVER_NAME,
        VAULT_CLIENT_TIMEOUT: "20s",
        SECRET: randomBytes(16).toString("hex"),
    });
    const config: Record<string, unknown> = {
        name,
        secondRegion,
        address: TUNNEL_ADDRESS,
        "aws:region": region,
        // The provider may choose other credentials than the CLI does.
        "aws:allowedAccountIds": [account],
        "aws:defaultTags": { tags: { "portcullis:acceptance": name } },
    };
    let fixture: z.infer<typeof fixtureSchema>;

    const installPlugins = () =>
        project.run(`for program in session-manager-plugin jq openssl; do command -v $program || { echo "Install $program."; exit 1; }; done
        for plugin in aws vault tls; do
            command -v pulumi-resource-$plugin || pulumi plugin install resource $plugin "$(jq -r .version node_modules/@pulumi/$plugin/package.json)"
        done`);
    const createFixture = async () => {
        await project.configure("fixture", config);
        fixture = fixtureSchema.parse(await project.up());
        const { subnetIds, privateZoneId, bucket, topicArn } = fixture;
        const url = `s3://${bucket}/openbao.tar.gz`;
        const sha256 = await project.run(
            `${packArchive(server)}; aws s3 cp --only-show-errors "$ARCHIVE" ${url}; echo "$SHA256"`,
        );
        const network = { subnetIds, privateZoneId, clients: { cidrs: ["10.0.0.0/16"] }, enableSsm: true };
        Object.assign(config, {
            topicArn,
            cluster: {
                ...network,
                serverName: SERVER_NAME,
                binary: { url, sha256, version: server.version },
            },
        });
    };
    // For SQS, version 1 of the CLI ignores AWS_ENDPOINT_URL.
    const receive = (pattern: RegExp, before = "") =>
        project.retry(20, async () => {
            const bodies = await project.run(`${before}
            aws sqs receive-message \${AWS_ENDPOINT_URL:+--endpoint-url "$AWS_ENDPOINT_URL"} \\
                --queue-url ${fixture.queueUrl} --wait-time-seconds 10 --max-number-of-messages 10 --query 'Messages[].[Body]'`);
            assert.match(bodies, pattern);
        });
    const deploy = async (stack: "development" | "cluster") => {
        await project.configure(stack, config);
        await mock?.runNodes?.(fixture.vpcId);
        return project.up();
    };
    const callVault = (commands: string, minutes = 5) =>
        project.retry(minutes, () => project.run(`${SIGN_IN}\n${commands}`));
    const issueCertificate = async () => {
        await deploy("development");
        await project.run(`eval "$(pulumi stack output environment)"; ${SIGN_IN}
        bao write -format=json pki_private_issuer/issue/server common_name=shop.apps.example.org key_type=ec | jq -r '.data | .certificate, .ca_chain[]' > chain.pem
        openssl verify -x509_strict -purpose sslserver -verify_hostname shop.apps.example.org -CAfile "$VAULT_CACERT" -untrusted chain.pem chain.pem`);
    };
    const expectNoChanges = async () => {
        await project.retry(5, () => project.run("bao status -tls-skip-verify"));
        await project.run("pulumi preview --diff --expect-no-changes");
    };
    const waitForVoters = () =>
        callVault(
            `bao operator raft list-peers -format=json | jq -e '[.data.config.servers[] | select(.voter and .node_id != env.TERMINATED)] | length == 3'`,
            20,
        );
    const startCluster = async () => {
        await project.run(`openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=tester \\
            -addext basicConstraints=critical,CA:FALSE -addext extendedKeyUsage=clientAuth -keyout administrator-key.pem -out administrator.pem`);
        Object.assign(variables, {
            VAULT_CLIENT_CERT: "administrator.pem",
            VAULT_CLIENT_KEY: "administrator-key.pem",
        });
        config.pgpKeys = (await makePgpHolders(3)).holders.map(({ publicKey }) => publicKey);
        const { roots, logGroup } = z.object({ roots: text, logGroup: text }).parse(await deploy("cluster"));
        Object.assign(variables, { VAULT_CACERT: project.write("roots.pem", roots), LOG_GROUP: logGroup });
        await waitForVoters();
        await project.run(`${SIGN_IN}; bao secrets enable -path=notes kv`);
        await callVault('printf %s "$SECRET" | bao write notes/acceptance value=-');
    };
    const terminateLeader = async () => {
        await callVault(
            "bao operator raft list-peers -format=json | jq -er '.data.config.servers[] | select(.leader).node_id' > leader",
        );
        variables.TERMINATED = await project.run("cat leader");
        await project.run(
            'aws ec2 terminate-instances --instance-ids "$TERMINATED"; aws ec2 wait instance-terminated --instance-ids "$TERMINATED"',
        );
    };
    const readSecret = () => callVault('[ "$(bao read -field=value notes/acceptance)" = "$SECRET" ]');
    const findAuditEntry = () =>
        project.run(`aws logs filter-log-events --log-group-name "$LOG_GROUP" --filter-pattern '"notes/acceptance"' --output json |
            jq -e '[.events[].message] | all(contains(env.SECRET) | not) and any(fromjson | .type == "response" and .request.operation == "read" and .request.path == "notes/acceptance")'`);
    const tunnel =
        (work: () => Promise<unknown>, suffix = "") =>
        async () => {
            await withTunnel(project, name + suffix, work);
            mock?.assertNoFaults?.();
        };
    // AWS's default keys are known by their aliases: moto calls every key the customer's.
    const survey = async () => {
        const items = await project.run(`aws ec2 describe-vpcs --query 'Vpcs[].[VpcId]'
        aws ec2 describe-addresses --query 'Addresses[].[AllocationId]'
        aws s3api list-buckets --query 'Buckets[].[Name]' | sed 's/^/bucket /'
        aws logs describe-log-groups --query 'logGroups[].[logGroupName]' | sed 's/^/log group /'
        for region in ${region} ${secondRegion}; do
            keys=$(aws kms list-keys --region $region --query 'Keys[].KeyArn')
            defaults=$(aws kms list-aliases --region $region --query "Aliases[?starts_with(AliasName, 'alias/aws/')].TargetKeyId")
            for key in $keys; do
                [[ $defaults != *$(basename $key)* ]] || continue
                aws kms describe-key --region $region --key-id $key --query "[KeyMetadata][?!ends_with(KeyState, 'Deletion')].Arn" || echo $key
            done
        done`);
        return items.split("\n").filter((item) => item !== "");
    };

    return {
        service: "aws",
        location: project.redact([region, environment.AWS_ENDPOINT_URL].filter(Boolean).join(" at ")),
        creates: `- a VPC with four subnets and a NAT gateway, a private zone, a bucket, a topic and a queue;
- a Vault of one node, then one of three, each with a load balancer, a KMS key, secrets and roles;
- for the second, a log group, alarms, and a replica of its key in ${secondRegion}.
They have the tag portcullis:acceptance=${name}.`,
        remains:
            "AWS keeps the deleted keys and TLS secrets for 30 days, a replicated key for 60, and the service-linked roles, default keys and metrics that it creates itself.",
        project,
        readAccountId: () => project.run("aws sts get-caller-identity --query Account"),
        survey,
        settleMs: 60_000,
        steps: [
            ["the programs and plugins are installed", installPlugins],
            ["the network, zone, bucket and topic are created", createFixture],
            [
                "the topic delivers to the queue",
                () => receive(/probe/, `aws sns publish --topic-arn ${fixture.topicArn} --message probe`),
            ],
            [
                "DevelopmentVault issues a certificate below its root after one `up`",
                tunnel(issueCertificate, "-dev"),
            ],
            ["it then shows no change", tunnel(expectNoChanges, "-dev")],
            ["it is destroyed", () => project.destroy("development")],
            ["three nodes become voters, and store a secret", tunnel(startCluster)],
            ["the leader is terminated", tunnel(terminateLeader)],
            ["the other nodes serve the secret", tunnel(readSecret)],
            ["the audit log has that read, without the secret", () => project.retry(5, findAuditEntry)],
            ["a new node becomes the third voter", tunnel(waitForVoters)],
            [
                "the alarm on the first root token reaches the topic",
                () => receive(/"AlarmName":"[^"]*root-token.*"NewStateValue":"ALARM"/),
                mock && "the mocks evaluate no alarms",
            ],
            [
                "`destroy` ends running nodes",
                () => project.destroy("cluster"),
                mock && "the mocks' nodes are switched off before it",
            ],
        ],
    };
}
