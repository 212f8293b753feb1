/** Compares the hosts of GatewayTls, and the arguments that expose it or lengthen certificates, with the deployed ones. */
import * as pulumi from "@pulumi/pulumi";
import { parseDuration } from "../../../provider/shared/duration";
import { readGateway } from "../../../provider/kubernetes/gateways";
import type { Comparison } from "../../../provider/shared/access/settings";
import { compareObjects } from "../../shared/grants/differences";
import { reportGains, compareWithChildren, type ListSettings, type Setting } from "../../shared/access/gains";
import { readPlannedChildren } from "../../shared/state/planned-children";
import { readLifetime, readPairs, readText } from "../../shared/access/setting-values";
import type { CertificateArgs } from "./args";
import type { GatewayTlsSettings } from "./checks/gateway-schema";
import { listDeployedPorts } from "./checks/redirects";
import { isManaged } from "./listeners";
import { resolveTiming } from "./renewal";
import { groupRedirects } from "./routes";
import { getIssuer } from "./secrets";
import type { GatewayContext } from "./resources";

const toAnnotatedDuration = (annotations: unknown): unknown =>
    Reflect.get(new Object(annotations), "cert-manager.io/duration");

const GATEWAY_TYPES = ["Gateway", "ListenerSet"].map(
    (kind) => `kubernetes:gateway.networking.k8s.io/v1:${kind}`,
);
const LONGER = { read: readLifetime, so: "certificates last longer" };
const EXPOSED = { lifted: "other clients may reach the listeners" };
const PLACE = { read: readText("none"), ...EXPOSED };
const REDIRECTED = { read: readText(), lifted: "browsers are sent to another port" };
const INTERNAL = {
    read: readPairs(/^[^=]*load-?balancer(?!.*=false$).*(internal|source-ranges)/i),
    ...EXPOSED,
};

export function reportGatewayGains(context: GatewayContext, args: GatewayTlsSettings): void {
    const hosts = { findGains: () => compareHosts(context) };
    reportGains(context, hosts, compareWithChildren(context, compareGateway(args)));
}

/** A first deployment has nothing to compare with. */
async function compareHosts(context: GatewayContext): Promise<Comparison> {
    const children = await context.readChildren();
    const before = children.filter(({ suffix }) => suffix === "gateway" || suffix === "listeners");
    if (before.length === 0) return {};
    const types = new Set([...before.map(({ type }) => type), ...GATEWAY_TYPES]);
    // A child that is refused or has failed has its own error.
    const after = await Promise.all(
        [...types].map((type) => readPlannedChildren(context, type, children)),
    ).catch(() => [before]);
    return compareObjects({ before, after: after.flat() }, ["metadata", "spec"], readGateway);
}

function compareGateway(args: GatewayTlsSettings): ListSettings {
    const { certificates, annotations, infrastructure, parentGateway: parent } = args;
    const listeners = args.listeners.filter(isManaged);
    const [redirect] = groupRedirects(args);
    return (readChild, children) => {
        // A new or renamed Certificate is compared with the longest of those that go, or else of all.
        const keys = certificates ? Object.keys(certificates) : listeners.map(({ name }) => name);
        const deployed = children
            .map(({ suffix }) => suffix)
            .filter((suffix) => suffix.startsWith("certificate-"));
        const going = deployed.filter((suffix) => !keys.some((key) => suffix === `certificate-${key}`));
        const [longest] = (going.length > 0 ? going : deployed)
            .flatMap((suffix) => readChild(suffix, "spec.duration") ?? [])
            .sort((a, b) => parseDuration(String(b.value)) - parseDuration(String(a.value)));
        const read = (path: string, convert?: (part: unknown) => unknown) =>
            readChild("gateway", path, convert) ?? readChild("listeners", path, convert);
        const compareValidity = (argument: string, key: string, own: CertificateArgs = {}): Setting => {
            const seconds = pulumi
                .output({ validity: own.validity, limits: getIssuer(args, own).limits })
                .apply((known) => resolveTiming(known, { name: "", kind: "", ...known }).duration / 1_000);
            const last =
                readChild(`certificate-${key}`, "spec.duration") ??
                longest ??
                read("metadata.annotations", toAnnotatedDuration);
            return [argument, last, seconds, LONGER];
        };
        return [
            ...listeners.map(
                ({ name }) => certificates === undefined && compareValidity("issuer.limits", name),
            ),
            ...Object.entries(certificates ?? {}).map(([key, each]) =>
                compareValidity(`certificates["${key}"].validity`, key, each),
            ),
            ...listDeployedPorts(children).map(
                (last): Setting | undefined =>
                    redirect && ["redirectHttp.httpsPort", last, redirect.httpsPort, REDIRECTED],
            ),
            ["gatewayClassName", read("spec.gatewayClassName"), args.gatewayClassName, PLACE],
            parent && ["parentGateway", read("spec.parentRef.name"), parent.name, PLACE],
            parent && [
                "parentGateway",
                read("spec.parentRef.namespace"),
                parent.namespace ?? args.namespace,
                PLACE,
            ],
            ["annotations", read("metadata.annotations"), annotations, INTERNAL],
            [
                "infrastructure",
                read("spec.infrastructure.annotations"),
                infrastructure?.annotations,
                INTERNAL,
            ],
        ];
    };
}
