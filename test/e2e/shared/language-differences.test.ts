/** What differs for programs in other languages, on the real engine: outputs within arguments, and the spelling of errors. */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { after, before, describe, it } from "mocha";
import { parse, stringify } from "yaml";
import { parseResourceName } from "../../../provider/engine/state/exported-state";
import { getAnchorName } from "../../support/shared/components/anchor";
import {
    openDeployment,
    OPENING,
    OUTSIDE,
    pluginConfigFor,
    skipWherePlain,
    type Deployment,
} from "../../support/shared/deployment";
import { RemoteComponent } from "../../support/shared/languages/examples";
import { failureOf, toldBy } from "../../support/shared/secrets";

const ec = { keyAlgorithm: "EC-P256" };

class RemoteProvider extends pulumi.ProviderResource {}
class RemoteResource extends pulumi.CustomResource {}

describe("a program in another language", function () {
    this.timeout(240_000);

    let deployment: Deployment | undefined;
    let declare = (): unknown => undefined;

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        deployment = await openDeployment({
            program: () => {
                declare();
                return Promise.resolve();
            },
            config: pluginConfigFor,
            plugins: { standIns: ["aws", "kubernetes"] },
        });
    });
    after(() => deployment?.close());

    /** An inline program needs no language host, whatever the project says. */
    function stackIn(runtime: string, program: () => unknown, resources?: object): Deployment["stack"] {
        assert.ok(deployment);
        const file = join(deployment.directory, "project", "Pulumi.yaml");
        const project: unknown = parse(readFileSync(file, "utf8"));
        writeFileSync(file, stringify(Object.assign({}, project, { runtime, resources })));
        declare = program;
        return deployment.stack;
    }
    const account = (args: pulumi.Inputs) => new RemoteComponent("portcullis:AccountMfa", "account", args);
    const refusalIn = async (...args: Parameters<typeof stackIn>): Promise<string> =>
        toldBy(await failureOf(stackIn(...args).preview()));

    it("is refused by a component in its own spelling", async () => {
        const message = await refusalIn("python", () =>
            account({ clients: { breakGlass: { comon_name: "x" } } }),
        );
        assert.match(
            message,
            /clients\["breakGlass"\]\.comon_name: Unknown argument\. Did you mean `common_name`\?/,
        );
    });

    it("is refused by a resource in its own spelling", async () => {
        const message = await refusalIn(
            "go",
            () => new RemoteResource("portcullis:outscale:ApiAccessRule", "rule", { ipRanges: ["x"] }),
        );
        assert.match(message, /IpRanges\[0\]: Not an IP address/);
    });

    it("is refused without a stack of ours once an output is known", async () => {
        const message = await refusalIn(
            "python",
            () =>
                new RemoteComponent("portcullis:HsmCluster", "hsm", {
                    subnetIds: [pulumi.secret("x"), "subnet-0123456789abcdef0"],
                    backupRetentionDays: 30,
                }),
        );
        assert.match(message, /subnet_ids\[0\]: Invalid subnet ID/);
        // Newer engines list the files that declared a resource below its error. Those lines have no "at".
        assert.doesNotMatch(message, /subnetIds[[:]|\bat ([\w.<>[\] ]+ \()?\S*dist\/components/);
    });

    it("is refused for an empty entry in Pulumi.yaml, which the host for YAML drops", async () => {
        const properties = { clients: { operator: {}, pipeline: null } };
        const message = await refusalIn("yaml", () => account({ clients: { operator: ec } }), {
            account: { type: "portcullis:AccountMfa", properties },
        });
        assert.match(message, /clients\["pipeline"\]: This entry has no value/);
    });

    it("is refused if two components declare one Gateway through the same provider", async () => {
        const message = await refusalIn("python", () => {
            const renderYamlToDirectory = join(deployment?.directory ?? "", "rendered");
            const providers = [new RemoteProvider("kubernetes", "cluster", { renderYamlToDirectory })];
            const args = {
                gatewayName: "public",
                namespace: "infra",
                gatewayClassName: "cilium",
                issuer: { kind: "ClusterIssuer", name: "vault" },
                listeners: [{ name: "shop", hostname: "shop.example.org" }],
            };
            for (const name of ["one", "two"])
                new RemoteComponent("portcullis:GatewayTls", name, args, { providers });
        });
        assert.match(message, /also declares the Gateway "public"/);
    });

    it("declares nothing of a component until the certificates are signed", async () => {
        const stack = stackIn("python", () => account({ clients: { operator: ec }, whenSigned: "requests" }));
        const { resources } = await stack.preview();
        const names = resources.map(({ urn }) => parseResourceName(urn));
        assert.deepEqual([...new Set(names.filter((name) => name.startsWith("account")))], ["account"]);
    });

    it("deploys with outputs within arguments, and keeps their secrecy and sources", async () => {
        const stack = stackIn("python", () => {
            const source = new RemoteResource("portcullis:pki:CertificateAuthority", "source", {
                ...ec,
                commonName: "Source",
            });
            account({
                authority: { ...ec, generation: source.urn.apply(() => 2) },
                clients: { operator: ec, pipeline: pulumi.secret({ ...ec, commonName: "hush-hush" }) },
            });
        });
        await stack.up();
        const state = await stack.exportState();
        // Pulumi's type leaves the content of a state open.
        const { resources } = state.deployment as { resources: { urn: string; dependencies?: string[] }[] };
        const named = (name: string) => resources.find(({ urn }) => urn.endsWith(`::${name}`));
        assert.ok(named("account-authority-2"));
        assert.deepEqual(named("account")?.dependencies, [named("source")?.urn]);
        assert.deepEqual(
            resources.filter((each) => JSON.stringify(each).includes("hush-hush")).map(({ urn }) => urn),
            [],
        );
        assert.match(JSON.stringify(await stack.exportState({ showSecrets: true })), /hush-hush/);
    });

    it("keeps the account closed if the component is lost, even without a preview", async () => {
        const stack = stackIn("python", () => undefined);
        const listUrns = async () =>
            JSON.stringify(await stack.exportState()).match(/"urn":"[^"]*::account.*?"/g);
        const before = await listUrns();
        const message = toldBy(await failureOf(stack.up()));
        const refused = message.match(/urn:[^"\\]*(?=" cannot be deleted)/g)?.map(parseResourceName);
        assert.deepEqual(new Set(refused), new Set([getAnchorName("account")]));
        assert.deepEqual(await listUrns(), before);
        assert.equal(deployment?.emulator.account.admits({ sourceAddress: OUTSIDE }), false);
    });
});
