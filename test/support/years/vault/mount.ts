/** Models the PKI mount that VaultPki configures through @pulumi/vault: its issuers, their chains, and tidying. */
import assert from "node:assert/strict";
import { z } from "zod";
import type { Properties } from "../../../../sdk/testing/values";
import { splitPem } from "../../../oracles/pki/verify-now";
import { parseOnce } from "./server";

interface Issuer {
    readonly certificate: string;
    issuerName: string;
    chain: readonly string[];
}

/** A leaf is as good as the chain that it came with, so it needs no certificate of its own. */
export interface Leaf {
    readonly chain: string;
    readonly notAfter: number;
}

const idsSchema = z.array(z.string());

export class ModelMount {
    readonly #issuers = new Map<string, Issuer>();
    #defaultId = "";
    #leafLifetimeMs = 0;
    #tidyAfterMs = Infinity;

    /** Applies a new or changed resource, and returns the outputs that depend on the mount's contents. */
    write(type: string, inputs: Properties): Properties {
        switch (type.slice(type.lastIndexOf(":") + 1)) {
            case "Mount":
                this.#leafLifetimeMs = Number(inputs.maxLeaseTtlSeconds) * 1_000;
                break;
            case "BackendConfigAutoTidy":
                if (inputs.tidyExpiredIssuers === true)
                    this.#tidyAfterMs =
                        Number(String(inputs.issuerSafetyBuffer).replace(/h$/, "")) * 3_600_000;
                break;
            case "SecretBackendIntermediateSetSigned":
                return {
                    importedIssuers: splitPem(String(inputs.certificate)).flatMap((pem) => this.#import(pem)),
                };
            case "SecretBackendIssuer":
                this.#get(inputs.issuerRef).issuerName = String(inputs.issuerName);
                this.#get(inputs.issuerRef).chain = idsSchema.parse(inputs.manualChains);
                break;
            case "SecretBackendConfigIssuers":
                this.#defaultId = String(inputs.default);
                break;
            default:
        }
        return {};
    }

    /** Answers a function of the provider. */
    read(token: string, { issuerRef }: Properties): Properties | undefined {
        for (const [id, issuer] of this.#issuers)
            if (id !== this.#defaultId && getEnd(issuer) + this.#tidyAfterMs < Date.now())
                this.#issuers.delete(id);
        if (token.endsWith(":getBackendIssuers")) return { keys: [...this.#issuers.keys()] };
        if (!token.endsWith(":getBackendIssuer")) return undefined;
        const { certificate, issuerName } = this.#get(issuerRef);
        return {
            issuerId: issuerRef,
            issuerName,
            certificate,
            usage: "read-only",
            leafNotAfterBehavior: "err",
        };
    }

    /** Returns undefined if the leaf would outlive the issuer, which Vault refuses. */
    issueLeaf(): Leaf | undefined {
        const issuer = this.#get(this.#defaultId);
        const notAfter = Date.now() + this.#leafLifetimeMs;
        const chain = issuer.chain.slice(0, -1).map((id) => this.#get(id).certificate);
        return notAfter > getEnd(issuer) ? undefined : { chain: chain.join(""), notAfter };
    }

    #import(certificate: string): readonly string[] {
        const id = parseOnce(certificate).serialNumber;
        if (this.#issuers.has(id)) return [];
        this.#issuers.set(id, { certificate, issuerName: "", chain: [] });
        return [id];
    }

    #get(id: unknown): Issuer {
        return this.#issuers.get(String(id)) ?? assert.fail(`The mount has no issuer ${String(id)}.`);
    }
}

function getEnd({ certificate }: Issuer): number {
    return Date.parse(parseOnce(certificate).validTo);
}
