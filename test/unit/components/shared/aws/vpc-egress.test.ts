/** When limited egress certainly misses a destination, and when that is only in doubt. */
import { expect, test } from "@jest/globals";
import { findObstacle } from "../../../../../components/shared/aws/vpc-egress";
import { parseRange } from "../../../../../provider/shared/ranges";

type Destination = Parameters<typeof findObstacle>[1];
const KMS: Destination = { kind: "service", name: "kms" };
const endpoint = { hasPrivateDns: true, ranges: ["10.0.1.0/24", "10.0.2.0/24"].map(parseRange) };
const gateway = (...cidrs: string[]) => ({ gateway: { routeTableIds: [], ranges: cidrs.map(parseRange) } });

test.each<[string, Destination, endpoints: object, isCertain: boolean | undefined]>([
    ["10.0.0.0/16", { kind: "address", name: "10.1.0.9/32" }, {}, true],
    ["10.0.0.0/16", { kind: "address", name: "10.0.0.9/32" }, {}, undefined],
    ["10.0.0.0/16", { kind: "host", name: "mirror.example.org" }, {}, false],
    ["52.0.0.0/8", { kind: "publicHost", name: "github.com" }, {}, false],
    ["10.0.1.0/24", KMS, { interface: endpoint }, false],
    ["10.0.3.0/24", KMS, { interface: { ...endpoint, ranges: [] } }, undefined],
    ["52.0.0.0/8", KMS, {}, false],
    ["52.0.0.0/8", KMS, gateway("52.1.0.0/16"), undefined],
    ["10.0.0.0/16", KMS, gateway(), true],
])("from %s to %j, with the endpoints of row %#", (egress, destination, kms, isCertain) => {
    const network = { cidrs: ["10.0.0.0/16"], endpoints: { kms } };
    expect(findObstacle([parseRange(egress)], destination, network)?.isCertain).toBe(isCertain);
});
