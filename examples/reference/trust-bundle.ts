import { readFileSync } from "node:fs";
import { TrustBundle } from "pulumi-portcullis/kubernetes";

const trust = new TrustBundle("acme-roots", {
    roots: readFileSync("root-ca.pem", "utf8"),
    namespaces: ["shop", "billing"],
    includePublicRoots: true,
    pkcs12Key: "truststore.p12",
});

/** For the `volumes` of a pod. */
export const volume = { name: "roots", configMap: { name: trust.configMapName } };
