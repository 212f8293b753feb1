/** The manual's pipeline on the real engine, with a protected main branch and approvers who only have openssl. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { before, describe, it } from "mocha";
import { parse } from "yaml";
import { openTerminal } from "../../../provider/cloudhsm/cli/terminal";
import { hsmGround } from "../../support/cloudhsm/hsm-cluster";
import { OPENING } from "../../support/shared/deployment";
import { shellBlocks } from "../../support/shared/pages";
import { useExampleProject } from "../../support/shared/sdk/example-project";
import type { Workstation } from "../../support/shared/sdk/workstation";
import { foundOrSkip } from "../../support/shared/skip";

const PAGE = readFileSync("docs/operate/cloudhsm.md", "utf8");
const JOB = (parse(/```yaml\n([^]*?)```/.exec(PAGE)?.[1] ?? "") as { run: string }[])
    .map(({ run }) => run)
    .join("\n");
const [APPROVE = "", SIGN = "", REGISTER = ""] = shellBlocks(
    "docs/reference/commands/approve.md",
    "Sign with openssl",
);
const COMMIT = "git -c user.name=test -c user.email=test@example.org commit -q --allow-empty -m Change";

describe("a CloudHSM pipeline", function () {
    this.timeout(OPENING);
    this.bail(true);
    const project = useExampleProject("cloudhsm");
    let workstation: Workstation;

    const readPushed = () => workstation.run("git -C origin.git show cloudhsm-ledger:cloudhsm-ledger.jsonl");
    const checkOut = () => workstation.run("git reset -q --hard job && test ! -e cloudhsm-ledger.jsonl");

    /** Merges an operation and another pull request, and runs the job of the first. */
    async function deployUser(user: string): Promise<void> {
        const forBoth = (commands: string) =>
            ["alice", "bob"]
                .map((name) =>
                    commands
                        .replaceAll("alice", name)
                        .replaceAll("payments", user)
                        .replaceAll("/mnt/quorum", "hsm/rendezvous"),
                )
                .join("");
        await workstation.run(`
            npx portcullis propose operations/${user}.json --create-user ${user} --role crypto-user --policy quorum.json --cluster cluster-likphkxygsn --requester admin
            ${forBoth(APPROVE)}
            git add index.ts operations && ${COMMIT} && git tag -f job && ${COMMIT}
            git -C origin.git fetch -q .. +HEAD:main`);
        await checkOut();
        await workstation.run(`
            (for try in $(seq 120); do ls hsm/rendezvous/token-* 2> /dev/null && break; sleep 1; done
            ${forBoth(SIGN)}) &
            ${JOB}`);
    }

    before(async function () {
        foundOrSkip(this, hsmGround);
        workstation = await project.open();
        await workstation.run(`${shellBlocks("docs/start/cloudhsm.md", "1. Emulate a cluster")[0] ?? ""}
            cp hsm/*.key .
            pulumi config set cluster cluster-likphkxygsn
            git init -q -b main && git init -q --bare origin.git && git remote add origin origin.git
            git -C origin.git config receive.hideRefs refs/heads/main`);
        workstation.edit("hsm/settings.json", '"payments":', '"billing": "billing-password", "payments":');
    });

    it("keeps the ledger although another pull request has merged", async () => {
        await deployUser("payments");
        assert.match(await readPushed(), /"done".*"payments"/);
    });

    it("only warns in a drift check, and lets a queued job continue the same ledger", async () => {
        const earlier = await readPushed();
        await checkOut();
        assert.match(
            await workstation.run("pulumi preview --refresh --expect-no-changes"),
            /lacks the operation/,
        );
        const program = workstation.read("index.ts");
        const operation = /new ApprovedOperation[^]*?^\}\);/m.exec(program)?.[0] ?? "";
        workstation.write("index.ts", program + operation.replaceAll("payments", "billing"));
        await deployUser("billing");
        const later = await readPushed();
        assert.ok(later.startsWith(earlier));
        assert.match(later, /"done".*"billing"/);
        await checkOut();
        await workstation.run(JOB);
        assert.equal(workstation.read("cloudhsm-ledger.jsonl").trim(), later.trim());
    });

    it("lets an approver change their own password under quorum, and register a key with openssl", async () => {
        const [logIn = "", generate = "", change = ""] =
            PAGE.replaceAll("erin", "alice").match(/^(login|quorum|user) .*/gm) ?? [];
        const { password } = JSON.parse(workstation.read("hsm/settings.json")) as { password: string };
        const command = join(workstation.project, "hsm/cloudhsm-cli");
        const cli = openTerminal(["env", "-C", workstation.project, command, "interactive"], 60_000);
        const type = async (...lines: string[]) => {
            let shown = "";
            for (const line of lines) shown = await cli.type(line, /\naws-cloudhsm > ?$|password: ?$/i);
            assert.match(shown, /"error_code": 0/);
        };
        try {
            await cli.waitFor(/aws-cloudhsm/);
            await type(logIn, password, generate);
            for (const name of ["bob", "carol"])
                await workstation.run(
                    `npx portcullis approve alice.token --username ${name} --key ${name}.key --yes`,
                );
            await type(change, "only-alice-knows", "only-alice-knows");
            await type("quorum token-sign generate --service registration --token alice.token");
            await workstation.run(`${REGISTER}openssl rsa -in alice.key -pubout -out alice.pub`);
            await type(
                "user change-quorum token-sign register --public-key alice.pub --signed-token alice.token",
            );
        } finally {
            await cli.end("quit");
        }
    });
});
