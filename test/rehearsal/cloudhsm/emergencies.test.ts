/** Follows the emergency pages for the CloudHSM example, with the real engine and the emulated CLI. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { createPrivateKey } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { before, describe, it } from "mocha";
import { z } from "zod";
import { startAwsMock } from "../../../tools/services/aws/mock";
import { createCloudHsm } from "../../../tools/services/aws/mock/cloudhsm";
import { NETWORK } from "../../../tools/services/aws/mock/network";
import { findMoto } from "../../../tools/services/aws/moto";
import { putAwsCli } from "../../support/aws/aws-cli";
import { hsmGround, signedFile } from "../../support/cloudhsm/hsm-cluster";
import { sessionWithin } from "../../support/cloudhsm/hsm-session";
import { assertAccessEnds, type Holder } from "../../support/ended-access/suite";
import { OPENING } from "../../support/shared/deployment";
import { shellBlocks } from "../../support/shared/pages";
import { useExampleProject } from "../../support/shared/sdk/example-project";
import type { Workstation } from "../../support/shared/sdk/workstation";
import { foundOrSkip } from "../../support/shared/skip";

describe("a CloudHSM cluster on a bad day", function () {
    this.timeout(OPENING);
    const project = useExampleProject("cloudhsm");
    let workstation: Workstation;

    before(async function () {
        foundOrSkip(this, hsmGround);
        workstation = await project.open();
        const [createCluster = ""] = shellBlocks("docs/start/cloudhsm.md", "1. Emulate a cluster");
        await workstation.run(createCluster.replace("dave", "dave,erin,frank,grace"));
        await workstation.run(
            'cp hsm/*.key .\nPATH="$PWD/hsm:$PATH"\npulumi config set cluster cluster-likphkxygsn',
        );
        workstation.edit("index.ts", /\/\/ 2\. An operation[^]*/, "");
        await workstation.run("pulumi up");
    });

    let probeCount = 0;

    /** An approver who has kept their password and their key, and has carol's help. */
    function keepCredentials(name: string): Holder {
        const { password } = z
            .object({ password: z.string() })
            .parse(JSON.parse(workstation.read("hsm/settings.json")));
        const logIn = (username: string) =>
            sessionWithin(join(workstation.project, "hsm"), { username, role: "admin", password });
        const readKey = (username: string) => ({
            privateKey: createPrivateKey(workstation.read(`${username}.key`)),
            publicKey: "",
            keyFile: "",
        });
        const refusedFor = (reason: RegExp) => (error: unknown) => {
            assert.match(String(error), reason);
            return false;
        };
        return {
            listed: new RegExp(`allowed .*${name}`),
            signsIn: () =>
                logIn(name).then((session) => session.close().then(() => true), refusedFor(/log in/)),
            async keepsAccess() {
                const session = await logIn("carol");
                const approval = signedFile(await session.generateToken("user"), {
                    [name]: readKey(name),
                    carol: readKey("carol"),
                });
                const operation = {
                    action: "createUser",
                    username: `probe${++probeCount}`,
                    role: "crypto-user",
                } as const;
                return session
                    .run(operation, { approval, password })
                    .then(() => true, refusedFor(/Invalid username-signature pair/))
                    .finally(session.close);
            },
        };
    }

    for (const { name, covers, hasOutage } of [
        { name: "dave", covers: "A CloudHSM approver's key", hasOutage: false },
        { name: "erin", covers: "A CloudHSM approver's key", hasOutage: true },
        { name: "frank", covers: "CloudHSM", hasOutage: false },
        { name: "grace", covers: "CloudHSM", hasOutage: true },
    ])
        it(`deletes an approver, for "${covers}"${hasOutage ? ", with an outage" : ""}`, async () => {
            const [propose = "", approve = "", deploy = "", check = ""] = shellBlocks(
                "docs/emergency/leaked.md",
                "A CloudHSM approver's key",
            ).map((block) => block.replaceAll("dave", name));
            const operation = `new ApprovedOperation("${name}", { cluster, requester: "admin", policy: quorum.policy, ledger: "cloudhsm-ledger.jsonl",
                operation: { action: "deleteUser", username: "${name}", role: "admin" }, manifest: "operations/${name}.json" });\n`;
            // The flags stand for each approver's own machine, and for their answers.
            const approveAsEach = (line: number, flags: string): string =>
                ["alice", "bob"]
                    .map((approver) => {
                        const command = approve
                            .replaceAll("alice", approver)
                            .replace("/mnt/quorum", "hsm/rendezvous")
                            .split("\n")[line];
                        return `${command} --record ${approver}-${name}.json ${flags}\n`;
                    })
                    .join("");
            const outage = {
                begin: () => workstation.run("mv hsm/cloudhsm-cli hsm/unreachable"),
                end: () => workstation.run("mv hsm/unreachable hsm/cloudhsm-cli"),
            };
            assert.ok((await workstation.run(check)).includes(`"${name}"`));
            workstation.edit("index.ts", /$/, operation);
            await assertAccessEnds({
                covers,
                holder: keepCredentials(name),
                steps: [
                    () => workstation.run(propose + approveAsEach(0, "--yes")),
                    () =>
                        workstation.run(
                            `${approveAsEach(1, "--unattended --for 5m &")}code=0\n${deploy.trim()} || code=$?\nkill $(jobs -p)\nexit $code`,
                        ),
                    () =>
                        workstation.run(
                            `jq 'del(.approvers[] | select(.username == "${name}"))' quorum.json > next.json\nmv next.json quorum.json\n${deploy}`,
                        ),
                ],
                carryOn: () => workstation.run(deploy),
                readStatus: async () =>
                    (
                        await workstation.attempt(
                            "pulumi stack export | npx portcullis status --state - --details",
                        )
                    ).stdout,
                ...(hasOutage && { outage }),
            });
            assert.deepEqual((await workstation.run(check)).match(new RegExp(`"(${name}|carol)"`, "g")), [
                '"carol"',
            ]);
        });

    it("is deployed again after a lost state, and repeats no operation", async () => {
        const ledger = workstation.read("cloudhsm-ledger.jsonl");
        await workstation.run("pulumi stack rm --force --preserve-config\npulumi stack init prod\npulumi up");
        await workstation.run(shellBlocks("docs/emergency/lost.md", "Compare the new state").join(""));
        assert.equal(workstation.read("cloudhsm-ledger.jsonl"), ledger);
    });
});

describe("a cluster from a backup", () => {
    it("is requested with commands that AWS's CLI accepts", async function () {
        const directory = mkdtempSync(join(tmpdir(), "portcullis-hsm-backup-"));
        const aws = await startAwsMock(foundOrSkip(this, await findMoto()));
        try {
            await putAwsCli(this, directory);
            aws.use(createCloudHsm(aws.url, "").handlers);
            const [first, second] = NETWORK.subnets;
            const env = {
                ...aws.environment,
                AWS_DEFAULT_REGION: "eu-west-3",
                HOME: directory,
                PATH: `${directory}:${process.env.PATH ?? ""}`,
                BACKUP: "backup-abcdefg2345",
                NEW_CLUSTER: "cluster-abcdefg2345",
                SUBNET_A: first.id,
                SUBNET_B: second.id,
                ZONE: first.availabilityZone,
            };
            const commands = shellBlocks("docs/emergency/lost.md", "CloudHSM's quorum").join("");
            assert.match((await promisify(execFile)("sh", ["-ec", commands], { env })).stdout, /"HsmId"/);
        } finally {
            await aws.end();
            rmSync(directory, { recursive: true });
        }
    });
});
