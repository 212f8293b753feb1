"""Downloads a file over HTTPS, from S3 or from the machine image, and checks SHA-256 digests."""
from __future__ import annotations

import contextlib
import hashlib
import http.client
import re
import shutil
import urllib.request
from typing import Iterator
from urllib.parse import quote, urlsplit

from aws import Aws, Failure, connect, create_public_context, get_endpoint, parse_failure

TIMEOUT = 60
CHUNK_BYTES = 1 << 20
# What to do about an error of S3, by its code.
S3_REMEDIES = {
    # Without s3:ListBucket, S3 reports a missing object as AccessDenied.
    "AccessDenied": "Check that the object exists, and that its bucket and its KMS key admit the nodes' role",
    "NoSuchBucket": "Check the bucket's name",
    "NoSuchKey": "Check the object's key",
}


def hash_file(path: str) -> str:
    digest = hashlib.sha256()
    with open(path, "rb") as file:
        for chunk in iter(lambda: file.read(CHUNK_BYTES), b""):
            digest.update(chunk)
    return digest.hexdigest()


def build_object_url(bucket: str, key: str, region: str) -> str:
    endpoint = get_endpoint("s3", region)
    # S3's wildcard certificate does not cover a bucket's name with dots. Other endpoints have no names for buckets.
    if "." in bucket or not endpoint.startswith("https://s3."):
        return f"{endpoint}/{bucket}/{quote(key)}"
    return f"https://{bucket}.{urlsplit(endpoint).netloc}/{quote(key)}"


@contextlib.contextmanager
def request_object(method: str, bucket: str, key: str, region: str) -> Iterator[http.client.HTTPResponse]:
    url = build_object_url(bucket, key, region)
    headers = Aws(region).sign("s3", method, url, {"x-amz-content-sha256": hashlib.sha256().hexdigest()})
    with contextlib.closing(connect(url, timeout=TIMEOUT)) as connection:
        connection.request(method, urlsplit(url).path, headers=headers)
        yield connection.getresponse()


def find_bucket_region(bucket: str, own_region: str) -> str:
    """Asks with HeadBucket, whose response names the region even if it is a redirect or a denial."""
    with request_object("HEAD", bucket, "", own_region) as response:
        region = response.getheader("x-amz-bucket-region", "")
    # The region becomes part of a host name that receives the role's token.
    return region if re.fullmatch("[a-z0-9-]+", region) else own_region


def copy_object(bucket: str, key: str, region: str, path: str) -> None:
    with request_object("GET", bucket, key, region) as response:
        if response.status != 200:
            raise parse_failure("s3", response.status, response.read(CHUNK_BYTES))
        with open(path, "wb") as out:
            shutil.copyfileobj(response, out, CHUNK_BYTES)


def copy_from_s3(url: str, own_region: str, path: str) -> None:
    bucket, key = url[len("s3://") :].split("/", 1)
    try:
        copy_object(bucket, key, own_region, path)
    except Failure as error:
        if error.code in S3_REMEDIES:
            raise
        # S3 has several errors for a bucket in another region, and not all of them name that region.
        region = find_bucket_region(bucket, own_region)
        if region == own_region:
            raise
        copy_object(bucket, key, region, path)


def download(url: str, region: str, path: str) -> None:
    if url.startswith("s3://"):
        try:
            copy_from_s3(url, region, path)
        except Failure as error:
            raise Failure(f"{error} for {url}. {S3_REMEDIES.get(error.code, '')}".strip()) from None
    else:
        # This follows redirects, as GitHub's releases need. The request carries no credentials.
        with urllib.request.urlopen(url, timeout=TIMEOUT, context=create_public_context()) as response:
            with open(path, "wb") as out:
                shutil.copyfileobj(response, out, CHUNK_BYTES)


def check_digest(path: str, sha256: str, url: str, what: str) -> None:
    actual = hash_file(path)
    if actual != sha256:
        raise Failure(f"the {what} has the digest {actual}, but {sha256} is declared for {url}. Nothing is started")
