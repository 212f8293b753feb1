/** Pairs the arguments of GatewayTls that open it to others, or lengthen certificates, with their deployed values. */
import * as pulumi from "@pulumi/pulumi";
import { parseDuration } from "../../../provider/shared/duration";
import { readField, type ListSettings, type Setting } from "../../shared/access/gains";
import { readLifetime, readPairs, readText, type ReadValue } from "../../shared/access/setting-values";
import type { AllowedNamespacesArgs, CertificateArgs } from "./args";
import type { GatewayTlsSettings } from "./checks/gateway-schema";
import { listDeployedPorts } from "./checks/redirects";
import { resolveTiming } from "./renewal";
import { groupRedirects } from "./routes";

const toAnnotatedDuration = (annotations: unknown): unknown =>
    Reflect.get(new Object(annotations), "cert-manager.io/duration");
/** Reads what keeps namespaces out. */
const readLimits: ReadValue = (allowed) =>
    typeof allowed === "string"
        ? { value: allowed === "All" ? [] : [`"${allowed}"`] }
        : readPairs()(readField(allowed, "matchLabels"));
const toAllowed = (from: unknown): unknown =>
    readField(from, "selector") ?? readField(from, "from") ?? "None";

const LONGER = { read: readLifetime, so: "certificates last longer" };
const EXPOSED = { lifted: "other clients may reach the listeners" };
const PLACE = { read: readText("none"), ...EXPOSED };
const REDIRECTED = { read: readText(), lifted: "browsers are sent to another port" };
const INTERNAL = {
    read: readPairs(/^[^=]*load-?balancer(?!.*=false$).*(internal|source-ranges)/i),
    ...EXPOSED,
};

export function compareGateway(args: GatewayTlsSettings): ListSettings {
    const { listeners, certificates, annotations, infrastructure, parentGateway: parent } = args;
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
        const read = (path: string, convert?: typeof toAllowed) =>
            readChild("gateway", path, convert) ?? readChild("listeners", path, convert);
        const compareAllowed = (
            argument: string,
            path: string,
            next?: AllowedNamespacesArgs,
        ): Setting | false => {
            const last = read(`spec.${path}.namespaces`, toAllowed);
            if (next === undefined || (next === "Same" && last?.value !== "None")) return false;
            const lifted = `${next === "All" ? "all" : "more"} namespaces may attach`;
            return [argument, last, next, { read: readLimits, lifted }];
        };
        const compareValidity = (argument: string, key: string, own: CertificateArgs = {}): Setting => {
            const seconds = pulumi
                .output({ validity: own.validity, limits: (own.issuer ?? args.issuer).limits })
                .apply((known) => resolveTiming(known, { name: "", kind: "", ...known }).duration / 1_000);
            const last =
                readChild(`certificate-${key}`, "spec.duration") ??
                longest ??
                read("metadata.annotations", toAnnotatedDuration);
            return [argument, last, seconds, LONGER];
        };
        const served = [read("spec.listeners")?.value].flat();
        const findListener = (fields: object): number =>
            served.findIndex((each) =>
                Object.entries(fields).every(([key, value]) => readField(each, key) === value),
            );
        return [
            ...listeners.flatMap(({ name, hostname, port, allowedRoutes }) => {
                // A renamed listener has its host and port. A new one is compared with the first.
                const index =
                    [{ hostname, port }, { name }].map(findListener).find((found) => found >= 0) ?? 0;
                const path = `listeners.${index}.allowedRoutes`;
                return [
                    compareAllowed(`listeners["${name}"].allowedRoutes`, path, allowedRoutes),
                    certificates === undefined && compareValidity("issuer.limits", name),
                ];
            }),
            ...Object.entries(certificates ?? {}).map(([key, each]) =>
                compareValidity(`certificates["${key}"].validity`, key, each),
            ),
            compareAllowed("allowedListeners", "allowedListeners", args.allowedListeners),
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
