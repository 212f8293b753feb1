/** The example's workflow as it stands: what it may do, and what it uses. */
import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { readWorkflow } from "../../support/fleet/workflow";

describe("the workflow for pull requests", () => {
    const workflow = readWorkflow();
    const { preview } = workflow.jobs;

    it("may read the repository and write comments and labels, and nothing else", () => {
        assert.deepEqual(workflow.permissions, {});
        assert.deepEqual(preview.permissions, { contents: "read", "pull-requests": "write" });
        assert.equal(preview.steps[0]?.with?.["persist-credentials"], false);
    });

    it("runs on no code of forks", () => {
        assert.deepEqual(workflow.on, { pull_request: null });
        assert.equal(preview.if, "github.event.pull_request.head.repo.full_name == github.repository");
    });

    it("waits for the reviewers of an environment, since its code reads the state's secrets", () => {
        assert.equal(preview.environment, "preview");
    });

    it("uses actions of GitHub and of Pulumi at one commit each, and runs no scripts of packages", () => {
        assert.deepEqual(
            preview.steps.flatMap(({ uses }) => uses ?? []),
            [
                "actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1",
                "actions/setup-node@820762786026740c76f36085b0efc47a31fe5020",
                "pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d",
            ],
        );
        const installs = preview.steps.flatMap(({ run }) => (run?.startsWith("npm") === true ? run : []));
        assert.deepEqual(installs, ["npm ci --ignore-scripts --allow-git=root"]);
    });

    it("hands each secret to the one step that needs it, in its environment", () => {
        const expressions = (value: unknown): readonly string[] =>
            JSON.stringify(value ?? {}).match(/secrets\.\w+|github\.token/g) ?? [];
        assert.deepEqual(expressions(preview.env), []);
        assert.deepEqual(
            preview.steps
                .filter((step) => expressions(step).length > 0)
                .map((step) => [step.name, expressions(step.env)]),
            [
                [
                    "Preview",
                    [
                        ...["PULUMI_CONFIG_PASSPHRASE", "PULUMI_ACCESS_TOKEN"],
                        ...["STATE_AWS_ACCESS_KEY_ID", "STATE_AWS_SECRET_ACCESS_KEY"],
                        ...["STATE_GOOGLE_CREDENTIALS", "STATE_AZURE_STORAGE_KEY"],
                    ].map((name) => `secrets.${name}`),
                ],
                ["Comment", ["github.token"]],
                ["Label", ["github.token"]],
            ],
        );
        for (const { run = "" } of preview.steps)
            assert.doesNotMatch(run, /\$\{\{/, "no expression in a script");
    });

    it("cancels its own earlier run on a pull request, and not that of a copy", () => {
        assert.deepEqual(workflow.concurrency, {
            group: "${{ github.workflow_ref }}-${{ github.event.pull_request.number }}",
            "cancel-in-progress": true,
        });
        assert.equal(workflow.defaults.run.shell, "bash");
    });
});
