/** Declares the S3 bucket that serves an OfflineAuthority's revocation lists over plain HTTP. */
import * as pulumi from "@pulumi/pulumi";
import type { PublishedList } from "../../../../provider/pki/trust-record";
import { invalidInput } from "../../../../provider/shared/errors";
import { ignoreNotFound, listStatementIds } from "../../../shared/adoption";
import { createAwsLoader } from "../../../shared/aws";
import { policyDocument } from "../../../shared/iam-policies";
import { warn } from "../../../shared/warn";
import type { RevocationArgs } from "../args";

const aws = createAwsLoader(
    "OfflineAuthority",
    "Or leave `revocation.bucketName` out, and serve the lists yourself.",
);

const STATEMENT_ID = "ReadLists";

/** Refuses to import a bucket that an OfflineAuthority did not set up: its policy would be replaced by a public one. */
async function assertOwnBucket(bucket: string, parent: pulumi.Resource): Promise<void> {
    const lookup = aws("s3/getBucketPolicy").getBucketPolicy({ bucket }, { parent });
    const found: { readonly policy?: string } | undefined = await ignoreNotFound(lookup);
    if (found === undefined) {
        const message = `revocation.adopt: The bucket ${bucket} has no policy, so it may not be this authority's. The update makes its .crl files public, and replaces its block of public access. If others use it, give another \`bucketName\`.`;
        warn(message, parent);
    }
    // The answer is empty in a preview in which the provider's configuration is unknown.
    if (found?.policy === undefined || listStatementIds(found.policy).join() === STATEMENT_ID) return;
    throw invalidInput(
        "revocation.adopt",
        `The policy of the bucket ${bucket} has statements that OfflineAuthority did not write, and would delete.`,
        "Give another `bucketName`, or leave it out and serve the lists yourself.",
    );
}

/** Returns the resources that must exist before a client can fetch the lists. */
export async function declareListBucket(
    name: string,
    { url: folder, bucketName, vpcEndpointIds, adopt = false }: RevocationArgs,
    lists: readonly PublishedList[],
    parent: pulumi.Resource,
): Promise<pulumi.Resource[]> {
    if (bucketName === undefined) return [];
    if (adopt) await assertOwnBucket(bucketName, parent);
    const { arn, bucket, region } = new (aws("s3/bucket").Bucket)(
        `${name}-lists`,
        { bucket: bucketName },
        { parent, ...(adopt && { import: bucketName }) },
    );
    const [, namedRegion] = /\.s3\.(?:dualstack\.)?([a-z0-9-]+)\.amazonaws\./.exec(folder) ?? [];
    region.apply((actual: string | undefined) => {
        if (namedRegion !== undefined && actual !== undefined && actual !== namedRegion)
            warn(
                `revocation.url names the region ${namedRegion}, but the bucket is in ${actual}. Correct it before you sign anything.`,
                parent,
            );
    });
    // Public policies stay allowed with `vpcEndpointIds` too: blocking them would cut clients off until the policy follows.
    const access = new (aws("s3/bucketPublicAccessBlock").BucketPublicAccessBlock)(
        `${name}-lists-access`,
        {
            bucket,
            blockPublicAcls: true,
            ignorePublicAcls: true,
            blockPublicPolicy: false,
            restrictPublicBuckets: false,
        },
        { parent },
    );
    const policy = pulumi.all([arn, pulumi.output(vpcEndpointIds ?? [])]).apply(([bucketArn, endpoints]) =>
        JSON.stringify(
            policyDocument([
                {
                    Sid: STATEMENT_ID,
                    Effect: "Allow",
                    Principal: "*",
                    Action: ["s3:GetObject"],
                    Resource: [`${bucketArn}/*.crl`],
                    ...(endpoints.length > 0 && {
                        Condition: { StringEquals: { "aws:SourceVpce": endpoints } },
                    }),
                },
            ]),
        ),
    );
    const objects = lists.map(({ url, der }) => {
        // Named after the object, not the label: after a rename, deleting the old resource would delete the same object.
        const key = new URL(url).pathname.slice(1);
        const object = {
            bucket,
            key,
            contentBase64: der,
            contentType: "application/pkix-crl",
            cacheControl: "max-age=300",
        };
        return new (aws("s3/bucketObjectv2").BucketObjectv2)(`${name}-list-${key}`, object, { parent });
    });
    const { BucketPolicy } = aws("s3/bucketPolicy");
    return [
        new BucketPolicy(`${name}-lists-policy`, { bucket, policy }, { parent, dependsOn: access }),
        ...objects,
    ];
}
