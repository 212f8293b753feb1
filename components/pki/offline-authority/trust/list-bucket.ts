/** Declares the S3 bucket that serves an OfflineAuthority's revocation lists over plain HTTP. */
import * as pulumi from "@pulumi/pulumi";
import type { PublishedList } from "../../../../provider/pki/trust-record";
import { invalidInput } from "../../../../provider/shared/errors";
import { findRetainedPolicy, ignoreNotFound } from "../../../shared/aws/adoption";
import { valueIfKnown } from "../../../shared/arguments/plain-values";
import { createAwsLoader } from "../../../shared/pulumi/aws";
import { policyDocument } from "../../../shared/aws/policies";
import { listLostStatements } from "../../../../provider/shared/iam/statements";
import { nameArgument, nameProperty, quoteArgument } from "../../../../provider/shared/text/naming";
import type { Context } from "../../../shared/children/context";
import { warn, warnNow } from "../../../shared/pulumi/warn";
import type { RevocationArgs } from "../args";

const aws = createAwsLoader(
    "OfflineAuthority",
    `Or leave ${quoteArgument("revocation.bucketName")} out, and serve the CRLs yourself.`,
);

const STATEMENT_ID = "ReadLists";

interface BucketPlace {
    readonly bucket: string;
    readonly region?: string;
}

function buildPolicy(bucketArn: string, endpoints: readonly string[]): string {
    const grant = { Sid: STATEMENT_ID, Effect: "Allow", Principal: "*", Action: ["s3:GetObject"] } as const;
    const limit = endpoints.length > 0 && { Condition: { StringEquals: { "aws:SourceVpce": endpoints } } };
    return JSON.stringify(policyDocument([{ ...grant, Resource: [`${bucketArn}/*.crl`], ...limit }]));
}

/** Refuses to import a bucket whose policy says something that the program's, which replaces it, does not. */
async function assertPolicyKept(
    place: BucketPlace,
    endpoints: string[],
    parent: pulumi.Resource,
): Promise<void> {
    const { bucket } = place;
    const lookup = aws("s3/getBucketPolicy").getBucketPolicy(place, { parent });
    const found: { readonly policy?: string } | undefined = await ignoreNotFound(lookup);
    if (found === undefined) {
        const message = `${nameProperty("revocation.adopt")}: The bucket ${bucket} has no policy, so it may belong to someone else. The update makes its .crl files public, and replaces its Block Public Access settings. If others use it, give another ${nameArgument("revocation.bucketName")}.`;
        warnNow(message, parent);
    }
    // The answer is empty in a preview in which the provider's configuration is unknown.
    if (found?.policy === undefined) return;
    const arn = `${/arn:[\w-]+:s3:::/.exec(found.policy)?.[0] ?? ""}${bucket}`;
    const lost = listLostStatements(found.policy, buildPolicy(arn, endpoints));
    if (lost.length === 0) return;
    throw invalidInput(
        "revocation.adopt",
        `The policy of the bucket ${bucket} would lose ${lost.join("; ")}.`,
        `If the policy limits readers to VPC endpoints, list the same ones in ${nameArgument("revocation.vpcEndpointIds")}. If it has other statements, delete those from it, or give another ${nameArgument("revocation.bucketName")}.`,
    );
}

/** Refuses to create a bucket that exists, with the remedy that S3's own error lacks. */
async function assertBucketIsNew(place: BucketPlace, parent: pulumi.Resource): Promise<void> {
    const remedy = `If no other stack publishes there, set ${nameArgument("revocation.adopt", "true")} for one update, and ${nameArgument("revocation.region")} if the bucket is in another region.`;
    const policy = await findRetainedPolicy(place.bucket, () =>
        aws("s3/getBucketPolicy").getBucketPolicy(place, { parent }),
    );
    if (policy === undefined) return;
    throw invalidInput(
        "revocation.bucketName",
        `The bucket ${place.bucket} exists already, and is not in this stack's state.`,
        policy.includes(`"${STATEMENT_ID}"`)
            ? `\`pulumi destroy\` keeps the bucket, because certificates point to its CRLs. ${remedy}`
            : `Give another ${nameArgument("revocation.bucketName")}, or leave it out and serve the CRLs yourself.`,
    );
}

/** Returns the resources that must exist before a client can fetch the lists. */
export async function declareListBucket(
    { name, parent, readChildren }: Context,
    { url: folder, bucketName, region: givenRegion, vpcEndpointIds, adopt = false }: RevocationArgs,
    lists: readonly PublishedList[],
): Promise<pulumi.Resource[]> {
    if (bucketName === undefined) return [];
    const place = { bucket: bucketName, region: givenRegion };
    const children = await readChildren();
    const stored = children.find(
        ({ suffix, outputs }) => suffix === "lists" && outputs.bucket === bucketName,
    );
    const storedRegion = stored?.outputs.region;
    if (typeof storedRegion === "string" && storedRegion !== (givenRegion ?? storedRegion))
        throw invalidInput(
            "revocation.region",
            `The bucket ${bucketName} is in ${storedRegion}, and S3 cannot move it.`,
            "Give that region.",
        );
    const endpoints = pulumi.output(vpcEndpointIds ?? []);
    // Once the state has the policy, a preview shows its changes. The update compares what a preview does not know.
    const isNew = stored === undefined || children.every(({ suffix }) => suffix !== "lists-policy");
    const known = adopt && isNew ? await valueIfKnown(endpoints) : undefined;
    if (known !== undefined) await assertPolicyKept(place, known, parent);
    if (!adopt && stored === undefined) await assertBucketIsNew(place, parent);
    // Certificates name the lists' address for as long as they are valid, whatever becomes of the stack.
    const options = { parent, retainOnDelete: true };
    const importId = givenRegion === undefined ? bucketName : `${bucketName}@${givenRegion}`;
    const { arn, bucket, region } = new (aws("s3/bucket").Bucket)(`${name}-lists`, place, {
        ...options,
        // The stored id has no region, so Pulumi would take the import id for another bucket.
        ...(adopt && stored === undefined && { import: importId }),
    });
    const inBucket = { bucket, region: givenRegion };
    const [, namedRegion] = /\.s3\.(?:dualstack\.)?([a-z0-9-]+)\.amazonaws\./.exec(folder) ?? [];
    region.apply((actual: string | undefined) => {
        if (namedRegion !== undefined && actual !== undefined && actual !== namedRegion)
            warn(
                `${nameProperty("revocation.url")} names the region ${namedRegion}, but the bucket is in ${actual}. Change the URL to ${folder.replace(`.${namedRegion}.amazonaws.`, `.${actual}.amazonaws.`)} before you sign anything.`,
                parent,
            );
    });
    // Public policies stay allowed with `vpcEndpointIds` too: blocking them would cut clients off until the policy follows.
    const access = new (aws("s3/bucketPublicAccessBlock").BucketPublicAccessBlock)(
        `${name}-lists-access`,
        {
            ...inBucket,
            blockPublicAcls: true,
            ignorePublicAcls: true,
            blockPublicPolicy: false,
            restrictPublicBuckets: false,
        },
        options,
    );
    const policy = pulumi.all([arn, endpoints]).apply((values) => buildPolicy(...values));
    const objects = lists.map(({ url, der }) => {
        // Named after the object, not the label: after a rename, deleting the old resource would delete the same object.
        const key = new URL(url).pathname.slice(1);
        const object = {
            ...inBucket,
            key,
            contentBase64: der,
            contentType: "application/pkix-crl",
            cacheControl: "max-age=300",
        };
        return new (aws("s3/bucketObjectv2").BucketObjectv2)(`${name}-list-${key}`, object, options);
    });
    const { BucketPolicy } = aws("s3/bucketPolicy");
    return [
        new BucketPolicy(`${name}-lists-policy`, { ...inBucket, policy }, { ...options, dependsOn: access }),
        ...objects,
    ];
}
