/** Implements the fake `aws` plugin that tests use. It computes outputs without calling AWS, and logs each change. */
import { createECDH, createHash, createPublicKey } from "node:crypto";
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { parseUrnType } from "../server";
import {
    asProperties,
    isArchive,
    isSecret,
    isSameValue,
    mapValues,
    UNKNOWN,
    unwrapSecrets,
    type Properties,
} from "../values";
import { describeSubnet, listOfferings } from "./network";
import type { ResourceType } from "./resource-type";
import { RESOURCE_TYPES } from "./resource-types";
import { ACCOUNT, deriveHex, DNS_SUFFIX, PARTITION } from "./names";

/** One logged operation. It contains no secrets. */
export interface LoggedOperation {
    readonly operation: "create" | "update" | "delete";
    readonly urn: string;
    readonly id: string;
    /** The inputs, with each secret replaced by `[secret]`. Absent for a delete. */
    readonly inputs?: Properties;
}

export type OperationLog = (entry: LoggedOperation) => void;

/** Returns a log that appends each entry to `file` as a line of JSON. */
export function createFileLog(file: string): OperationLog {
    return (entry) => {
        appendFileSync(file, `${JSON.stringify(entry)}\n`);
    };
}

/** Reports unsupported inputs and invalid names, before anything is created. */
export function check(urn: string, news: unknown, region: string) {
    const resourceType = getResourceType(urn);
    const newInputs = asProperties(news);
    const failures = Object.keys(newInputs)
        .filter((name) => !resourceType.inputs.includes(name) && !name.startsWith("__"))
        .map((property) => ({ property, reason: `The fake aws plugin has no input ${property}.` }));
    try {
        // A simulated creation throws if the resource's name is invalid.
        simulateCreate(urn, newInputs, region);
    } catch (error) {
        failures.push({ property: "name", reason: error instanceof Error ? error.message : String(error) });
    }
    return { inputs: newInputs, failures };
}

/** The inputs that Pulumi generates if the program omits them. A generated value stays the same across updates. */
const AUTO_NAMED_INPUTS = ["name", "bucket", "targetId"];

/** Checks whether the program sets the name. Such a resource must be deleted before its replacement is created. */
export function hasExplicitName(inputs: Properties): boolean {
    return inputs.name !== undefined;
}

/** Compares the state with the new inputs, and lists the changed inputs that require a replacement. */
export function diff(urn: string, olds: unknown, news: unknown) {
    const { inputs, replaceOnChanges, replaceIf = {}, unorderedInputs = [] } = getResourceType(urn);
    const [state, newInputs] = [asProperties(unwrapSecrets(olds)), asProperties(unwrapSecrets(news))];
    const changed = inputs.filter((name) => {
        if (AUTO_NAMED_INPUTS.includes(name) && newInputs[name] === undefined) return false;
        const [old, next] = [state[name] ?? null, newInputs[name] ?? null];
        return !(unorderedInputs.includes(name) ? hasSameItems(old, next) : isSameValue(old, next));
    });
    const forcesReplacement = (name: string): boolean =>
        replaceOnChanges.includes(name) ||
        replaceIf[name]?.(state[name], newInputs[name], newInputs) === true;
    return { changes: changed.length > 0, replaces: changed.filter(forcesReplacement) };
}

/** Checks whether two lists have the same items, in any order. */
function hasSameItems(left: unknown, right: unknown): boolean {
    if (!Array.isArray(left) || !Array.isArray(right)) return isSameValue(left, right);
    const isIn = (list: readonly unknown[]) => (item: unknown) =>
        list.some((other) => isSameValue(item, other));
    return left.every(isIn(right)) && right.every(isIn(left));
}

/** Returns the outputs for a preview. Outputs that the creation or the update would compute are marked unknown. */
export function previewOutputs(urn: string, news: Properties, region: string, olds?: Properties): Properties {
    const resourceType = getResourceType(urn);
    const markUnknown = (outputs: Properties = {}): Properties => mapValues(outputs, () => UNKNOWN);
    if (olds === undefined) return { ...markUnknown(simulateCreate(urn, news, region).outputs), ...news };
    const updatedOutputs = markUnknown(resourceType.getUpdatedOutputs?.(olds));
    return { ...pickRetainedProperties(resourceType, olds), ...news, ...updatedOutputs };
}

export function create(urn: string, properties: unknown, region: string, log: OperationLog) {
    const inputs = asProperties(properties);
    const { id, outputs } = simulateCreate(urn, inputs, region);
    log({ operation: "create", urn, id, inputs: mapValues(inputs, maskValue) });
    return { id, outs: { ...inputs, ...outputs } };
}

function simulateCreate(urn: string, inputs: Properties, region: string) {
    return getResourceType(urn).create({ urn, region, inputs: asProperties(unwrapSecrets(inputs)) });
}

/** Finds an object in `file`, a JSON object that has each one's outputs under its id. */
function readExisting(id: unknown, file: string | undefined): Properties | undefined {
    if (file === undefined || !existsSync(file)) return undefined;
    const found = asProperties(JSON.parse(readFileSync(file, "utf8")))[String(id)];
    return found === undefined ? undefined : asProperties(found);
}

/** Answers one of IAM's functions from `file`. */
export function lookUpExisting(token: string, inputs: unknown, file: string | undefined) {
    const { name, roleName, arn } = asProperties(unwrapSecrets(inputs));
    return token.startsWith("aws:iam/") ? readExisting(name ?? roleName ?? arn, file) : undefined;
}

/** Finds an object to import or read in `file`. */
export function findExisting(urn: string, id: string, file: string | undefined) {
    const outs = readExisting(id, file);
    if (outs === undefined) return undefined;
    const { inputs } = getResourceType(urn);
    return {
        outs,
        inputs: Object.fromEntries(Object.entries(outs).filter(([name]) => inputs.includes(name))),
    };
}

export function update(id: string, urn: string, olds: unknown, news: unknown, log: OperationLog) {
    const resourceType = getResourceType(urn);
    const [state, inputs] = [asProperties(olds), asProperties(news)];
    log({ operation: "update", urn, id, inputs: mapValues(inputs, maskValue) });
    const updatedOutputs = resourceType.getUpdatedOutputs?.(state);
    return { outs: { ...pickRetainedProperties(resourceType, state), ...inputs, ...updatedOutputs } };
}

/** Returns the properties that survive an update: generated names, and outputs that are not inputs. */
function pickRetainedProperties({ inputs }: ResourceType, state: Properties): Properties {
    return Object.fromEntries(
        Object.entries(state).filter(([name]) => AUTO_NAMED_INPUTS.includes(name) || !inputs.includes(name)),
    );
}

export function remove(id: string, urn: string, log: OperationLog): void {
    // Throws if the type is not supported.
    getResourceType(urn);
    log({ operation: "delete", urn, id });
}

/** Returns the result of a provider function. The same arguments always give the same result. */
export function invoke(token: string, inputs: unknown, region: string) {
    const args = unwrapSecrets(inputs);
    switch (token) {
        case "aws:index/getCallerIdentity:getCallerIdentity":
            return { accountId: ACCOUNT, arn: `arn:${PARTITION}:iam::${ACCOUNT}:user/deployer` };
        case "aws:index/getPartition:getPartition":
            return { partition: PARTITION, dnsSuffix: DNS_SUFFIX };
        case "aws:index/getRegion:getRegion":
            return { region, name: region, id: region };
        case "aws:ec2/getAmi:getAmi": {
            const id = `ami-${deriveHex(JSON.stringify(args), 17)}`;
            const name = findFilterValue(args, "name")?.replaceAll("*", "20261101") ?? "an-image";
            const architecture = findFilterValue(args, "architecture") ?? "x86_64";
            const creationDate = `${new Date().toISOString().slice(0, 10)}T00:00:00.000Z`;
            return { id, name, rootDeviceName: "/dev/sda1", architecture, creationDate };
        }
        case "aws:ec2/getSubnet:getSubnet":
            return describeSubnet(asProperties(args), region);
        // The VPC contains every range, and has a NAT gateway.
        case "aws:ec2/getVpc:getVpc":
            return { cidrBlock: "0.0.0.0/0" };
        case "aws:ec2/getRouteTable:getRouteTable":
            return { id: "rtb-1", routes: [{ cidrBlock: "0.0.0.0/0", natGatewayId: "nat-1" }] };
        case "aws:ec2/getNatGateways:getNatGateways":
            return { ids: ["nat-1"] };
        case "aws:ec2/getInstanceTypeOfferings:getInstanceTypeOfferings":
            return listOfferings(findFilterValues(args, "instance-type"), findFilterValues(args, "location"));
        case "aws:route53/getZone:getZone":
            return { zoneId: asProperties(args).zoneId };
        case "aws:route53/getRecords:getRecords":
            return { resourceRecordSets: [] };
        case "aws:index/getDefaultTags:getDefaultTags":
            return { tags: {} };
        // A new group has launched enough instances for a cluster of any size.
        case "aws:ec2/getInstances:getInstances":
            return { ids: Array.from({ length: 7 }, (_, index) => `i-${deriveHex(String(index), 17)}`) };
        // This plugin creates nothing in AWS, so the following lookups find nothing. A test can supply other results
        // from its own HTTP endpoint (see hook.ts).
        case "aws:autoscaling/getAmiIds:getAmiIds":
            return { names: [] };
        case "aws:autoscaling/getGroup:getGroup":
        case "aws:ec2/getLaunchTemplate:getLaunchTemplate":
        case "aws:ec2/getVpcEndpoint:getVpcEndpoint":
        case "aws:iam/getOpenIdConnectProvider:getOpenIdConnectProvider":
        case "aws:iam/getRole:getRole":
        case "aws:iam/getRolePolicies:getRolePolicies":
        case "aws:iam/getRolePolicyAttachments:getRolePolicyAttachments":
        case "aws:iam/getSamlProvider:getSamlProvider":
        case "aws:kms/getKey:getKey":
        case "aws:lb/getLoadBalancer:getLoadBalancer":
        case "aws:lb/getTargetGroup:getTargetGroup":
        case "aws:s3/getBucketPolicy:getBucketPolicy":
        case "aws:vpc/getSecurityGroupRule:getSecurityGroupRule":
        case "aws:vpc/getSecurityGroupRules:getSecurityGroupRules":
            return {};
        case "aws:cloudhsmv2/getCluster:getCluster": {
            const { clusterId } = asProperties(args);
            return { id: clusterId, clusterId, clusterState: "UNINITIALIZED", clusterCertificates: [] };
        }
        case "aws:kms/getPublicKey:getPublicKey":
            return { publicKey: derivePublicKey(JSON.stringify(args)) };
        default:
            throw new Error(`The fake aws plugin has no function ${token}.`);
    }
}

/** Returns the first value of the named filter in a lookup's arguments. */
function findFilterValue(inputs: unknown, filterName: string): string | undefined {
    return findFilterValues(inputs, filterName)[0];
}

function findFilterValues(inputs: unknown, filterName: string): readonly string[] {
    const { filters } = asProperties(inputs);
    const filter = Array.isArray(filters)
        ? filters.map(asProperties).find(({ name }) => name === filterName)
        : undefined;
    return Array.isArray(filter?.values) ? filter.values.map(String) : [];
}

/** Derives a P-256 public key from a seed, and returns it as base64-encoded DER. */
function derivePublicKey(seed: string): string {
    const keyPair = createECDH("prime256v1");
    keyPair.setPrivateKey(createHash("sha256").update(seed).digest());
    const [x, y] = [keyPair.getPublicKey().subarray(1, 33), keyPair.getPublicKey().subarray(33)];
    const jwk = { kty: "EC", crv: "P-256", x: x.toString("base64url"), y: y.toString("base64url") };
    return createPublicKey({ key: jwk, format: "jwk" })
        .export({ type: "spki", format: "der" })
        .toString("base64");
}

function maskValue(value: unknown): unknown {
    if (isSecret(value)) return "[secret]";
    if (isArchive(value)) return "[archive]";
    if (Array.isArray(value)) return value.map(maskValue);
    return typeof value === "object" && value !== null ? mapValues(asProperties(value), maskValue) : value;
}

function getResourceType(urn: string): ResourceType {
    const type = parseUrnType(urn);
    const resourceType = RESOURCE_TYPES[type];
    if (resourceType === undefined) throw new Error(`The fake aws plugin has no ${type}.`);
    return resourceType;
}
