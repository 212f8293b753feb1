/** Follows the emergency pages for the CloudHSM example, with the real engine and the emulated CLI. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { before, describe, it } from "mocha";
import { startAwsMock } from "../../../tools/services/aws/mock";
import { createCloudHsm } from "../../../tools/services/aws/mock/cloudhsm";
import { NETWORK } from "../../../tools/services/aws/mock/network";
import { findMoto } from "../../../tools/services/aws/moto";
import { putAwsCli } from "../../support/aws/aws-cli";
import { hsmGround } from "../../support/cloudhsm/hsm-cluster";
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
        const [createCluster = ""] = shellBlocks("docs/start/cloudhsm.md", "Approve a new user");
        await workstation.run(createCluster.replace("dave", "dave,erin"));
        await workstation.run(
            'cp hsm/*.key .\nPATH="$PWD/hsm:$PATH"\npulumi config set cluster cluster-likphkxygsn',
        );
    });

    it("deletes the approver whose key has leaked", async () => {
        const [propose = "", approve = "", deploy = "", check = ""] = shellBlocks(
            "docs/emergency/leaked.md",
            "A CloudHSM approver's key",
        );
        assert.match(await workstation.run(check), /"dave"/);
        workstation.edit(
            "index.ts",
            /operation: .*/,
            'operation: { action: "deleteUser", username: "dave", role: "admin" },',
        );
        workstation.edit("index.ts", "payments.json", "dave.json");
        await workstation.run(propose);

        // The flags stand for each approver's own machine, and for their answers.
        const approvers = ["alice", "bob"].map((name) => {
            const [sign, watch] = approve
                .replaceAll("alice", name)
                .replace("/mnt/quorum", "hsm/rendezvous")
                .split("\n");
            return `${sign} --record ${name}.json --yes\n${watch} --record ${name}.json --unattended --for 5m &\n`;
        });
        await workstation.run(`${approvers.join("")}${deploy}kill $(jobs -p)`);
        await workstation.run(
            `jq 'del(.approvers[] | select(.username == "dave"))' hsm/quorum.json > quorum.json\n${deploy}`,
        );
        assert.deepEqual((await workstation.run(check)).match(/"(dave|erin)"/g), ['"erin"']);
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
