/** An update that adds or deletes HSMs first compares them with the cluster's. */
import { createServer } from "node:http";
import { afterAll, beforeAll, expect, test } from "@jest/globals";
import { Provider } from "@pulumi/aws/provider";
import { listen } from "../../../../../emulators/shared/listening";
import { parseStateDetails } from "../../../../../provider/engine/state/exported-state";
import { HsmCluster, type HsmClusterArgs } from "../../../../../sdk/cloudhsm";
import { makeHolders, type Holders } from "../../../../support/shared/holders";
import { assertFinding, runChecks } from "../../../../support/status/findings";
import { SimulatedStack } from "../../../../support/years/simulated-stack";
import { LEAST } from "../../../../unit/components/cloudhsm/hsm-cluster/fixture";
import { hideMocks } from "../../../../unit/components/shared/hide-mocks";

const NO_RULES =
    "<DescribeSecurityGroupRulesResponse><securityGroupRuleSet/></DescribeSecurityGroupRulesResponse>";

let holders: Holders;
let server: Awaited<ReturnType<typeof listen>>;
let cluster: object;
const deployed = new SimulatedStack({ skipPreview: true });

const declare = (change: Partial<HsmClusterArgs>) => () => {
    hideMocks();
    const provider = new Provider("aws", {
        region: "eu-west-3",
        accessKey: "test",
        secretKey: "test",
        endpoints: [{ cloudhsmv2: `http://127.0.0.1:${server.port}` }],
    });
    const signed = { cluster: holders.alice.certificatePem, authority: holders.authorities.a.certificatePem };
    const args = { ...LEAST, signed, activated: true, hsmCount: 3, ...change };
    new HsmCluster("keys", args, { providers: [provider] });
};

beforeAll(async () => {
    holders = await makeHolders();
    server = await listen(
        createServer(({ headers }, response) =>
            response.end(headers["x-amz-target"] ? JSON.stringify({ Clusters: [cluster] }) : NO_RULES),
        ),
    );
    expect((await deployed.up(declare({}))).error).toBeUndefined();
});
afterAll(() => server.close());

type Alter = (ids: string[]) => string[];

function runHsms(alter: Alter, State = "ACTIVE"): void {
    const hsms = deployed.state.resources.filter(({ type }) => type.endsWith(":Hsm"));
    const Hsms = alter(hsms.map(({ id }) => id)).map((HsmId) => ({ HsmId, State }));
    cluster = { ClusterId: hsms[0]?.outputs.clusterId, Hsms };
}

async function update(change: Partial<HsmClusterArgs>, alter: Alter, hsmState?: string) {
    runHsms(alter, hsmState);
    const stack = Object.assign(new SimulatedStack({ skipPreview: true }), { state: deployed.state });
    return (await stack.up(declare(change))).error;
}
const replaceLast = (ids: string[]) => [...ids.slice(0, -1), "hsm-new"];

test.each<Partial<HsmClusterArgs>>([{ hsmCount: 2 }, { hsmCount: 4 }, { deletionProtection: false }])(
    "%j is refused with a replaced or another HSM, and passes without",
    async (change) => {
        expect(await update(change, replaceLast)).toContain("Run `pulumi refresh`");
        expect(await update(change, (ids) => [...ids, "hsm-new"])).toContain("--hsm-id hsm-new");
        expect(await update(change, (ids) => ids)).toBeUndefined();
    },
);

test("beside another HSM, none is deleted while the stack's own are not active, but one may be added", async () => {
    const addOne = (ids: string[]) => [...ids, "hsm-new"];
    expect(await update({ hsmCount: 2 }, addOne, "DEGRADED")).toContain("Delete none");
    expect(await update({ hsmCount: 4 }, addOne, "DEGRADED")).toBeUndefined();
});

test("a change that leaves the HSMs alone is not held up", async () => {
    expect(await update({ tags: { team: "keys" } }, replaceLast)).toBeUndefined();
});

test("`status --live` finds a replaced HSM, and one that a refresh has dropped", async () => {
    const {
        state: { resources },
        outputs,
    } = parseStateDetails(deployed.export(), "the export");
    const environment = {
        AWS_ENDPOINT_URL: `http://127.0.0.1:${server.port}`,
        AWS_ACCESS_KEY_ID: "test",
        AWS_SECRET_ACCESS_KEY: "test",
    };
    const check = (alter: Alter, state = resources) => {
        runHsms(alter);
        return runChecks(state, environment, { outputs });
    };
    assertFinding(await check((ids) => ids), "keys drift", "ok", /are as deployed/);
    assertFinding(await check(replaceLast), "keys drift", "attention", /Run `pulumi refresh`/);
    const dropped = resources.findLast(({ type }) => type.endsWith(":Hsm"));
    const refreshed = resources.filter((each) => each !== dropped);
    assertFinding(
        await check((ids) => ids.slice(0, -1), refreshed),
        "keys drift",
        "attention",
        /declared keys-hsm-\d, but/,
    );
});
