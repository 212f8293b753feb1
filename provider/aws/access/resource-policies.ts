/** Reads the policy documents of any AWS resource by their form, Lambda's permissions, and S3's blocks of public access. */
import {
    compareBothWays,
    grantInputs,
    reverseSign,
    toHolder,
    toNamedHolder,
    type Grant,
    type Holder,
    type Kind,
    type Reader,
} from "../../shared/grants/grant";
import {
    findHidden,
    toProperties,
    toText,
    toWords,
    type Resource,
    type Stack,
} from "../../shared/grants/stack";
import { namesPrincipals } from "../../shared/iam/statements";
import { ADMISSIONS, RIGHTS, TRUST } from "./statements";

/** The inputs by which a resource that is only a policy names what it applies to. */
const TARGETS =
    "bucket queueUrl arn keyId repository secretArn resourceArn fileSystemId restApiId domainName backupVaultName accessPointArn eventBusName function".split(
        " ",
    );
/** The inputs that hold a document, for when that cannot be seen. */
const DOCUMENT_NAME = /^(policy|accessPolic(y|ies)|resourcePolicy|keyPolicy|\w*[pP]olicy(Document|Text))$/;
/** These are policies of another kind. */
const OTHER_POLICY = /lifecycle|scaling|dataProtection|deliveryPolicy|redrive/i;

function findHolder(resource: Resource, stack: Stack): Holder {
    const describe = (each: Resource): Holder => {
        const noun = toWords(each.type.slice(each.type.lastIndexOf(":") + 1)).replace(/ v2$/, "");
        return toHolder("AWS", noun, each, noun === "bucket" ? "bucket" : "name");
    };
    const [, service = "", name = ""] = /^(.*?:\w+).*:(\w+)$/.exec(resource.type) ?? [];
    const property = /.(Policy|Policies)$|^Permission$/.test(name)
        ? TARGETS.find((key) => key in resource.inputs)
        : undefined;
    if (property === undefined) return describe(resource);
    const [named] = stack.resolve(resource, property, new RegExp(`^${service}\\b(?!.*(Policy|Permission)$)`));
    if (named?.resource) return describe(named.resource);
    const noun = name === "Permission" ? "function" : toWords(name.replace(/Polic\w+$/, ""));
    return toNamedHolder("AWS", noun, resource, { value: named?.value, resource: undefined });
}

/** Lists the documents in a value, at any depth, and what may hide one. */
function listDocuments(name: string, value: unknown): readonly unknown[] {
    if (typeof value === "string")
        return (
            findHidden(value)
                ? DOCUMENT_NAME.test(name)
                : /^\s*\{/.test(value) && value.includes('"Statement"')
        )
            ? [value]
            : [];
    if (typeof value !== "object" || value === null) return [];
    if ("Statement" in value && !("Resources" in value)) return [value];
    return Object.entries(value).flatMap(([key, part]) =>
        listDocuments(Array.isArray(value) ? name : key, part),
    );
}

/** Lists the inputs that `readResourcePolicy` reads. */
export function listDocumentInputs({ type, inputs }: Resource): readonly string[] {
    if (!/^aws(-native)?:/.test(type) || OTHER_POLICY.test(type)) return [];
    return Object.keys(inputs).filter(
        (name) =>
            !OTHER_POLICY.test(name) &&
            name !== "templateBody" &&
            listDocuments(name, inputs[name]).length > 0,
    );
}

export const readResourcePolicy: Reader = (resource, stack) => {
    if (resource.type === "aws:lambda/permission:Permission") return readPermission(resource, stack);
    if (/^aws:s3\/\w+PublicAccessBlock:/.test(resource.type)) return readBlock(resource, stack);
    const properties = listDocumentInputs(resource);
    if (properties.length === 0) return undefined;
    const holder = findHolder(resource, stack);
    return properties.flatMap((property) =>
        listDocuments(property, resource.inputs[property]).map((value): Grant => {
            const hasPrincipal = findHidden(value) ?? namesPrincipals(value);
            const kind = property.startsWith("assumeRole") ? TRUST : hasPrincipal ? ADMISSIONS : RIGHTS;
            return { holder, kind, value, from: resource, property };
        }),
    );
};

const PERMISSION_CONDITIONS = {
    sourceArn: ["ArnLike", "aws:SourceArn"],
    sourceAccount: ["StringEquals", "aws:SourceAccount"],
    principalOrgId: ["StringEquals", "aws:PrincipalOrgID"],
    eventSourceToken: ["StringEquals", "lambda:EventSourceToken"],
    functionUrlAuthType: ["StringEquals", "lambda:FunctionUrlAuthType"],
    invokedViaFunctionUrl: ["Bool", "lambda:InvokedViaFunctionUrl"],
} as const;

function readPermission(permission: Resource, stack: Stack): readonly Grant[] {
    const { action: Action, principal: Principal, qualifier } = permission.inputs;
    const Condition: Record<string, object> = {};
    for (const [property, [operator, key]] of Object.entries(PERMISSION_CONDITIONS))
        for (const { value, resource } of stack.resolve(permission, property, /./)) {
            // The ARN of a new source is not known yet, but the source is.
            const known = findHidden(value) && resource ? `(that of "${resource.name}")` : value;
            Condition[operator] = { ...toProperties(Condition[operator]), [key]: known };
        }
    const Resource =
        findHidden(qualifier) ?? (qualifier === undefined ? "it" : `its version ${toText(qualifier)}`);
    const value = { Statement: { Effect: "Allow", Action, Resource, Principal, Condition } };
    return [
        {
            holder: findHolder(permission, stack),
            kind: ADMISSIONS,
            value,
            from: permission,
            property: "principal",
        },
    ];
}

const BLOCKS = ["blockPublicAcls", "blockPublicPolicy", "ignorePublicAcls", "restrictPublicBuckets"];

/** Its values are the names of the settings that are on. Those of a new bucket take nothing from anybody. */
const PUBLIC_BLOCK: Kind = {
    compare: (before, after) =>
        compareBothWays(before, after, (own, others, sign) =>
            own.flatMap((grant) => {
                const { resource } = grant.holder;
                const isNew = sign === "+" && resource !== undefined && resource.id === undefined;
                if (isNew || others.some(({ value }) => value === grant.value)) return [];
                const how = `${sign === "+" ? "" : "no longer "}limited by ${toText(grant.value)}`;
                return { sign: reverseSign(sign), how, grant, isLimit: true };
            }),
        ),
};

function readBlock(block: Resource, stack: Stack): readonly Grant[] {
    const [named] = stack.resolve(block, "bucket", /^aws:s3\/bucket(V2)?:/);
    const holder = named?.resource
        ? findHolder(named.resource, stack)
        : toNamedHolder("AWS", "bucket", block, named ?? { value: "*", resource: undefined });
    return BLOCKS.flatMap((name) => {
        const value = block.inputs[name];
        return grantInputs(holder, block)(
            PUBLIC_BLOCK,
            name,
            findHidden(value) ?? (value === true ? name : ""),
        );
    });
}
