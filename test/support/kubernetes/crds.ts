/** The definitions that the objects of components and fleets are held against, from their own releases, and strict validation by them. */
import { createHash } from "node:crypto";
import { cpSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parse } from "yaml";
import { CERT_MANAGER_VERSION } from "../../../tools/services/kubernetes/cert-manager";
import { downloadGoModule } from "../../../tools/services/shared/go-module";
import { ensureCached } from "../../../tools/services/shared/program-cache";
import {
    createDefinitionValidator,
    parseDefinition,
    createStrictAjv,
} from "../../../tools/services/kubernetes/crd-validation";

interface Release {
    /** The Go module that holds the definitions, and where. */
    readonly module: string;
    readonly version: string;
    readonly folder: string;
    /** Files by the SHA-256 that the release's tag has. */
    readonly files: Readonly<Record<string, string>>;
}

/** The release of cert-manager that the components are made for. */
export const CERT_MANAGER = {
    module: "github.com/cert-manager/cert-manager",
    version: `v${CERT_MANAGER_VERSION}`,
} as const;

/** Of alerts: the Prometheus Operator. */
const ALERTS: Release = {
    module: "github.com/prometheus-operator/prometheus-operator",
    version: "v0.85.0",
    folder: "example/prometheus-operator-crd",
    files: {
        "monitoring.coreos.com_prometheusrules.yaml":
            "98fd16c9ab79fba8dcd6ef62c957c98cd6546ab74ce0a4ecf09ddf2fda03020e",
    },
};

const GATEWAY_API: Release = {
    module: "sigs.k8s.io/gateway-api",
    version: "v1.6.1",
    folder: "config/crd/standard",
    files: {
        "gateway.networking.k8s.io_gateways.yaml":
            "25b885f5870b8fff1ae82efa2628b2761cef3745900c2aecf8fb76629a01255a",
        "gateway.networking.k8s.io_httproutes.yaml":
            "a424a0d6c953b162e71d1d97bb7e75012d8f1ac264e7274f2763d1b96ab39852",
        "gateway.networking.k8s.io_listenersets.yaml":
            "bf4d4b02564999b2558b96e31465129895db9b3a8adfb90adb9c80eac52a3a70",
        "gateway.networking.k8s.io_tcproutes.yaml":
            "d5104d0cf30e924f5e3c9e2e76abd46876401c34ca33b9e79321523eee78c7f6",
        "gateway.networking.k8s.io_udproutes.yaml":
            "4b80684c2bf8ef4b0a2a3ab45164ac9f96258fc69912645ff50ced595b0aa6de",
        "gateway.networking.k8s.io_tlsroutes.yaml":
            "bb8b67926e5d9652cbfd2e19063b7c1d9e78806c9dd671608f57baef2f2e3bbb",
    },
};

/** The kinds that no component declares, but without which a Gateway's controller does not start. */
const GATEWAY_CONTROLLER: Release = {
    ...GATEWAY_API,
    files: {
        "gateway.networking.k8s.io_backendtlspolicies.yaml":
            "0d48c9e4b53dd9510cf615b9b1192d9d7afb07a1cc0498c9515627cb1c075419",
        "gateway.networking.k8s.io_gatewayclasses.yaml":
            "53710048ba26f8620eed59d5e51b157ecf040daf5c6eef31a4b991e0808c4be5",
        "gateway.networking.k8s.io_grpcroutes.yaml":
            "53a8d029da8f07e55d3fa58a5cf6de5950dab19fbb8d6a8082fb5e51ca5ef6fc",
        "gateway.networking.k8s.io_referencegrants.yaml":
            "8c645e9333cfa67790cc2a53e0c00076f88b2bd4230d2b49688c78bc34f9b2c3",
    },
};

/** Of certificates at a Gateway: cert-manager, and Gateway API. */
const CERTIFICATES: readonly Release[] = [
    {
        ...CERT_MANAGER,
        folder: "deploy/crds",
        files: {
            "cert-manager.io_certificaterequests.yaml":
                "74cf3801ab146a1745498de5f3b619cde6f2dc89ae03755084be08129ce726c3",
            "acme.cert-manager.io_orders.yaml":
                "b1e9c938b9724482cc0612aac949b40e062001fc9732234c591f24cb9ffc5ca7",
            "acme.cert-manager.io_challenges.yaml":
                "dff7542a2ee6581e3963a076410212ad3207201b70df8a328aa50826d569161c",
            "cert-manager.io_certificates.yaml":
                "2fe33243e28d95542538a914509f3d096da0b93f39de2567540aca642c4531d3",
            "cert-manager.io_clusterissuers.yaml":
                "30008001b78aafb8e110af61359561104b5fafc3a4dc6ac0013245d0ee3fe4ca",
            "cert-manager.io_issuers.yaml":
                "05e37efb02777e0362d24269fa103c2fc11419f9c85e31854ef873e5d9e5c5cc",
        },
    },
    GATEWAY_API,
    ALERTS,
];

/** Of backups: External Secrets, and the Prometheus Operator. */
const BACKUPS: readonly Release[] = [
    {
        module: "github.com/external-secrets/external-secrets",
        version: "v1.3.2",
        folder: "config/crds/bases",
        files: {
            "external-secrets.io_externalsecrets.yaml":
                "690dbc0d51b5f9bc5266b450b533cfd22c5273268e8569102e528a39519cd4ba",
        },
    },
    ALERTS,
];

/** trust-manager's Bundle. The release also defines a ClusterBundle, which its chart does not install. */
const TRUST: Release = {
    module: "github.com/cert-manager/trust-manager",
    version: "v0.25.0",
    folder: "deploy/crds",
    files: {
        "trust.cert-manager.io_bundles.yaml":
            "7e6165e8b9a1cb42c622aa39ff2a11c87f98c2b7087ef0ceb9281af826c5a120",
    },
};

/** Of fleets: the Pulumi Kubernetes Operator that manifests are made for. */
export const OPERATOR: Release = {
    module: "github.com/pulumi/pulumi-kubernetes-operator/v2",
    version: "v2.9.0",
    folder: "deploy/crds",
    files: {
        "pulumi.com_stacks.yaml": "d8ce0513bb77d5d57753e521fd42e87a87bdaf7abda1be2584aa23c1c03ea290",
    },
};

/** The last one before version 2, whose Stack has the same `pulumi.com/v1`, and fewer fields. */
export const OPERATOR_BEFORE: Release = {
    module: "github.com/pulumi/pulumi-kubernetes-operator",
    version: "v1.16.0",
    folder: "deploy/crds",
    files: {
        "pulumi.com_stacks.yaml": "fd4b0dbfd9e0fa9cf0b57d1e2bc2bf5ddb8f4158cd1a83425f43a92f1a188f4d",
    },
};

/** The texts of definitions, YAML; or the reason why they cannot be had. */
export type Definitions = { readonly texts: readonly string[] } | { readonly missing: string };

export function certificateDefinitions(): Promise<Definitions> {
    return definitionsOf(CERTIFICATES);
}

/** Gateway API as a controller needs it. */
export function gatewayDefinitions(): Promise<Definitions> {
    return definitionsOf([GATEWAY_API, GATEWAY_CONTROLLER]);
}

export function backupDefinitions(): Promise<Definitions> {
    return definitionsOf(BACKUPS);
}

export function trustDefinitions(): Promise<Definitions> {
    return definitionsOf([TRUST]);
}

async function definitionsOf(releases: readonly Release[]): Promise<Definitions> {
    const texts: string[] = [];
    for (const { module, version, folder, files } of releases) {
        for (const [file, sha256] of Object.entries(files)) {
            const found = await ensureCached(
                join(dirname(module), `${module.split("/").at(-1) ?? ""}-${version}`, file),
                file,
                async (draft) => {
                    const fetched = await downloadGoModule({ module, version });
                    if ("missing" in fetched) throw new Error(fetched.missing);
                    cpSync(join(fetched.folder, folder, file), join(draft, file));
                },
            );
            if ("why" in found) return { missing: found.why };
            const text = readFileSync(found.path, "utf8");
            if (createHash("sha256").update(text).digest("hex") !== sha256) {
                throw new Error(`${found.path} is not that of ${version}. Remove it.`);
            }
            texts.push(text);
        }
    }
    return { texts };
}

/** What an API server with these definitions says of an object; or the reason why they cannot be had. */
export async function certificateValidator(): Promise<{ validate: Validate } | { missing: string }> {
    return validatorBy(await certificateDefinitions());
}

/** The same, for backups. */
export async function backupValidator(): Promise<{ validate: Validate } | { missing: string }> {
    return validatorBy(await backupDefinitions());
}

/** The same, for fleets. */
export async function operatorValidator(
    release: Release,
): Promise<{ validate: Validate } | { missing: string }> {
    return validatorBy(await definitionsOf([release]));
}

function validatorBy(found: Definitions): { validate: Validate } | { missing: string } {
    if ("missing" in found) return found;
    const validators = new Map<string, Validate>();
    for (const text of found.texts) {
        const kind = /^ {4}kind: (\w+)$/m.exec(text)?.[1];
        if (kind === undefined) throw new Error(`A definition defines no kind: ${text.slice(0, 200)}`);
        validators.set(kind, strictValidator(text));
    }
    return {
        validate: (object) => validators.get(object.kind)?.(object) ?? [`nothing defines a ${object.kind}`],
    };
}

/** What an API server says of an object under strict field validation: nothing where it takes it. */
export type Validate = (object: {
    readonly apiVersion: string;
    readonly kind: string;
    readonly [field: string]: unknown;
}) => readonly string[];

/** A validator by a definition's text; unknown fields are refused, as `kubectl apply --validate=strict` has it. */
function strictValidator(text: string): Validate {
    const ajv = createStrictAjv();
    const { group, names, versions } = parseDefinition(parse(text));
    const judges = new Map(
        versions.map((version) => [
            `${group}/${version.name} ${names.kind}`,
            createDefinitionValidator(ajv, version),
        ]),
    );
    return (object) => {
        const judge = judges.get(`${object.apiVersion} ${object.kind}`);
        if (judge === undefined) return [`no version defines ${object.apiVersion} ${object.kind}`];
        return judge(object).map(({ instancePath, message, params }) => {
            const field: unknown = params.additionalProperty;
            return `${instancePath}: ${message ?? ""}${typeof field === "string" ? ` (${field})` : ""}`;
        });
    };
}
