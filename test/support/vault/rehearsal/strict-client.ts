/** A client that knows only its roots: it takes chains from their servers, and lists from the addresses in those chains. */
import assert from "node:assert/strict";
import type { X509Certificate } from "node:crypto";
import { get } from "node:https";
import { buffer } from "node:stream/consumers";
import { connect } from "node:tls";
import { readListAddresses } from "../../../../provider/pki/offline/list-address";
import { parseBundle } from "../../../../provider/pki/x509/issuance";
import { encodePem } from "../../../../provider/pki/x509/pem";
import type { Presented } from "../../../oracles/pki/verifiers";
import { SERVER_NAME } from "./ground";
import { findRoute } from "./manual";
import type { Platform } from "./platform";

export class StrictClient {
    private constructor(
        private readonly vaultUrl: string,
        private readonly awsUrl: string,
        public roots: string,
    ) {}

    static async open(platform: Platform): Promise<StrictClient> {
        const roots = await platform.workstation.run("pulumi stack output roots");
        return new StrictClient((await findRoute(platform)).url, platform.cloud.mock.url, roots);
    }

    /** Connects through the balancer, and returns the chain that the node sends. */
    readVaultChain(): Promise<string> {
        const { hostname, port } = new URL(this.vaultUrl);
        return new Promise((resolve, reject) => {
            const socket = connect(
                { host: hostname, port: Number(port), servername: SERVER_NAME, ca: this.roots },
                () => {
                    resolve(formatChain(socket.getPeerX509Certificate()));
                    socket.end();
                },
            );
            socket.on("error", reject);
        });
    }

    /** Fetches the lists that the chain names. One that is not published is left out, for the verifiers to miss. */
    async addLists(chain: string): Promise<Required<Presented>> {
        const { roots } = this;
        const urls = parseBundle(chain).flatMap(readListAddresses);
        const lists = await Promise.all(urls.map((url) => this.#download(new URL(url))));
        return { roots, chain, lists: lists.map((der) => (der ? encodePem("X509 CRL", der) : "")).join("") };
    }

    async #download({ protocol, hostname, pathname }: URL): Promise<Buffer | undefined> {
        if (hostname === SERVER_NAME) {
            return new Promise((resolve, reject) => {
                const options = { ca: this.roots, servername: SERVER_NAME, agent: false };
                get(this.vaultUrl + pathname, options, (response) => {
                    resolve(buffer(response));
                }).on("error", reject);
            });
        }
        assert.equal(protocol, "http:");
        // The request is anonymous. The mock has no DNS, so the bucket moves from the host into the path.
        const response = await fetch(`${this.awsUrl}/${hostname.replace(/\.s3\..+/, "")}${pathname}`);
        return response.ok ? Buffer.from(await response.arrayBuffer()) : undefined;
    }
}

function formatChain(certificate: X509Certificate | undefined): string {
    return certificate === undefined
        ? ""
        : certificate.toString() + formatChain(certificate.issuerCertificate);
}
