/** Works out from its URL where a node or a drill must connect for a download. */
import { isIPv4 } from "node:net";
import type { Destination } from "../shared/aws/vpc-network";
import { S3_URL_PATTERN, toS3Url } from "./s3-downloads";

/** The makers' hosts, and public hosting. Any other name may be an internal mirror's. */
const PUBLIC_DOMAINS = [
    "github.com",
    "githubusercontent.com",
    "github.io",
    "hashicorp.com",
    "openbao.org",
    "gitlab.com",
    "bitbucket.org",
    "sourceforge.net",
    "cloudfront.net",
    "r2.dev",
];

/** Returns nothing for a file on the machine itself. */
export function locateDownload(property: string, url: string | undefined): Destination[] {
    if (url === undefined || !URL.canParse(url)) return [];
    if (S3_URL_PATTERN.test(url)) return [{ kind: "service", name: "s3", property }];
    const { hostname, port } = new URL(url);
    const name = hostname.replace(/\.$/, "");
    // An endpoint's own name needs no private DNS, and may be that of another VPC's endpoint.
    if (toS3Url(url) !== undefined && !name.includes(".vpce."))
        return [{ kind: "service", name: "s3", property }];
    if (name === "localhost" || (isIPv4(name) && name.startsWith("127."))) return [];
    const isPublic = PUBLIC_DOMAINS.some((domain) => `.${name}`.endsWith(`.${domain}`));
    const kind = isIPv4(name) ? "address" : isPublic ? "publicHost" : "host";
    return [{ kind, name, property, ...(port !== "" && { port }) }];
}
