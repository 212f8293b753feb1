/** The HSMs of a state are compared with the cluster's, through the real client. */
import { createServer, type IncomingHttpHeaders } from "node:http";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, expect, test } from "@jest/globals";
import { listen } from "../../../../emulators/shared/listening";
import { createAwsApi } from "../../../../provider/aws/api/calls";
import { findHsmMismatch } from "../../../../provider/aws/hsms";

let server: Awaited<ReturnType<typeof listen>>;
let answer: readonly [status: number, body: object];
let request: { headers: IncomingHttpHeaders; body: string };

beforeAll(async () => {
    server = await listen(
        createServer((incoming, response) => {
            void text(incoming).then((body) => {
                request = { headers: incoming.headers, body };
                response.writeHead(answer[0]).end(JSON.stringify(answer[1]));
            });
        }),
    );
});
afterAll(() => server.close());

function compare(...ids: string[]) {
    const aws = createAwsApi("eu-west-3", {
        endpoints: { cloudhsm: `http://127.0.0.1:${server.port}` },
        credentials: { accessKeyId: "test", secretAccessKey: "test" },
    });
    return findHsmMismatch(aws, "cluster-1", ids);
}
function run(states: Record<string, string>): void {
    const Hsms = Object.entries(states).map(([HsmId, State]) => ({ HsmId, State }));
    answer = [200, { Clusters: [{ ClusterId: "cluster-1", Hsms }] }];
}

test("the call is CloudHSM's, and an HSM that is being deleted does not count", async () => {
    run({ a: "ACTIVE", b: "DELETE_IN_PROGRESS" });
    expect(await compare("a")).toBeUndefined();
    expect(request.headers["x-amz-target"]).toBe("BaldrApiService.DescribeClusters");
    expect(request.headers.authorization).toContain("/eu-west-3/cloudhsm/aws4_request");
    expect(JSON.parse(request.body)).toEqual({ Filters: { clusterIds: ["cluster-1"] } });
});

test("a replaced HSM needs a refresh, and nobody is told to delete its successor", async () => {
    run({ a: "ACTIVE", c: "ACTIVE" });
    expect(await compare("a", "b")).toEqual({
        problem: expect.stringContaining("The state has b, which"),
        remedy: "Run `pulumi refresh`, and then `pulumi up`.",
    });
});

test("another HSM is only to be deleted while the stack's own are active", async () => {
    run({ a: "ACTIVE", c: "ACTIVE" });
    expect((await compare("a"))?.remedy).toContain("--cluster-id cluster-1 --hsm-id c`");
    expect(await compare()).toMatchObject({ needsUpdate: true });
    run({ a: "DEGRADED", c: "ACTIVE" });
    expect(await compare("a")).toMatchObject({ needsUpdate: true });
});

test("a missing cluster is an answer, and a denied call is none", async () => {
    answer = [200, { Clusters: [] }];
    expect((await compare("a"))?.problem).toContain("no cluster cluster-1");
    answer = [400, { __type: "CloudHsmAccessDeniedException" }];
    await expect(compare("a")).rejects.toThrow("Grant this role cloudhsm:DescribeClusters");
});
