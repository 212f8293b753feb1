/** Calls of moto's S3, by which a test looks at a bucket past the program under test, and changes it. */
import { REGION } from "../../../../tools/services/aws/moto-calls";

/** A call of a bucket by its owner: unsigned, which moto does not look at. */
export async function s3Answer(
    url: string,
    method: string,
    path: string,
    body?: string | Buffer,
    region = REGION,
): Promise<Response> {
    const scope = `test/20260101/${region}/s3/aws4_request`;
    const answer = await fetch(`${url}${path}`, {
        method,
        headers: {
            Authorization: `AWS4-HMAC-SHA256 Credential=${scope}, SignedHeaders=host, Signature=0`,
        },
        ...(body === undefined ? {} : { body }),
    });
    if (!answer.ok) throw new Error(`${method} ${path}: HTTP ${answer.status} ${await answer.text()}`);
    return answer;
}

/** The same; gives the answer's text. */
export async function s3Call(
    url: string,
    method: string,
    path: string,
    body?: string | Buffer,
): Promise<string> {
    return (await s3Answer(url, method, path, body)).text();
}

export async function createBucket(url: string, bucket: string, region = REGION): Promise<void> {
    const place = `<LocationConstraint>${region}</LocationConstraint>`;
    await s3Answer(
        url,
        "PUT",
        `/${bucket}`,
        `<CreateBucketConfiguration>${place}</CreateBucketConfiguration>`,
        region,
    );
}

/** The keys of every object, page by page. */
export async function objectKeys(url: string, bucket: string): Promise<readonly string[]> {
    const keys: string[] = [];
    for (;;) {
        const after = encodeURIComponent(keys.at(-1) ?? "");
        const text = await s3Call(url, "GET", `/${bucket}?list-type=2&start-after=${after}`);
        const found = [...text.matchAll(/<Key>([^<]+)<\/Key>/g)].map(([, key = ""]) => key);
        keys.push(...found);
        if (found.length === 0 || text.includes("<IsTruncated>false")) return keys.sort();
    }
}

/** How many uploads are under way. */
export async function uploadsIn(url: string, bucket: string): Promise<number> {
    return (await s3Call(url, "GET", `/${bucket}?uploads`)).split("<UploadId>").length - 1;
}
