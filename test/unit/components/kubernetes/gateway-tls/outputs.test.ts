/** Tests that GatewayTls checks its outputs, and that a missing value opens nothing. */
import { expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { GatewayTls } from "../../../../../sdk/kubernetes";
import { deploy } from "../../../../../sdk/testing";
import { LEAST, one } from "../../../../support/kubernetes/gateway-arguments";

const create = (changes: object) =>
    new GatewayTls("edge", { ...LEAST, listeners: [...LEAST.listeners], ...changes });
const declare = (change: () => object) => deploy(() => void create(change()));
const missing = () => pulumi.output(undefined);

test.each<[string, () => unknown, RegExp]>([
    ["an output without a value", () => ({ env: "prod", team: missing() }), /team: The output has no value/],
    ["an undefined label", () => ({ env: "prod", team: undefined }), /"team"\]: This label has no value/],
    ["a null label", () => ({ team: null }), /"team"\]: This label has no value/],
    ["a gap within an output", () => pulumi.output({ env: "prod", team: missing() }), /team.*has no value/],
    ["an empty output", () => pulumi.output({}), /matchLabels: The selector is empty/],
])("refuses a namespace selector with %s", async (_, getLabels, message) => {
    const select = () => ({ matchLabels: getLabels() });
    await expect(declare(() => ({ allowedListeners: select() }))).rejects.toThrow(message);
    await expect(declare(() => one({ allowedRoutes: select() }))).rejects.toThrow(message);
});

test.each<[string, () => object]>([
    [
        'annotations["scheme"]: The output has no value',
        () => ({ infrastructure: { annotations: pulumi.output({ scheme: missing() }) } }),
    ],
    ["is not in any domain", () => one({ hostname: pulumi.output("shop.example.com") })],
    ["hostname: The output has no value", () => one({ hostname: missing() })],
    ["options: The output has no value", () => one({ tls: { options: missing() } })],
    [
        "values[0]: The output has no value",
        () =>
            one({
                allowedRoutes: {
                    matchExpressions: [{ key: "team", operator: "NotIn", values: [missing()] }],
                },
            }),
    ],
    [
        "Give it as a plain string",
        () => one({ protocol: "TLS", tls: { mode: pulumi.output("Passthrough") } }),
    ],
])("refuses after the constructor: %s", async (message, change) => {
    await expect(declare(change)).rejects.toThrow(message);
});

test("takes labels without a value, and annotations that the program leaves out", async () => {
    const { resources } = await declare(() => ({
        labels: { team: "shop", cost: missing(), owner: null },
        annotations: { note: undefined, other: null },
    }));
    const gateway = resources.find(({ name }) => name === "edge-gateway");
    expect(gateway?.inputs).toMatchObject({ metadata: { labels: { team: "shop" } } });
});

test("names the faults of plain values without waiting for outputs", async () => {
    const listeners = [
        { name: "late", hostname: new Promise(() => undefined), port: 0 },
        { name: "shop", hostname: "shop.example.com" },
    ];
    await expect(declare(() => ({ listeners }))).rejects.toThrow(
        /2 reasons:.*Invalid port.*not in any domain/s,
    );
});
