/** Pairs the arguments of GatewayTls that open it to others, or lengthen certificates, with their deployed values. */
import * as pulumi from "@pulumi/pulumi";
import { parseDuration } from "../../../provider/shared/duration";
import { readField, type ListRows, type Row, type Rule } from "../../shared/access/gains";
import { readLifetime, readPairs, readText } from "../../shared/access/unchecked-arguments";
import type { AllowedNamespacesArgs, CertificateArgs } from "./args";
import type { GatewayTlsSettings } from "./checks/gateway-schema";
import { listDeployedPorts } from "./checks/redirects";
import { resolveTiming } from "./renewal";
import { groupRedirects } from "./routes";

const toAnnotatedDuration = (annotations: unknown): unknown =>
    Reflect.get(new Object(annotations), "cert-manager.io/duration");
/** Reads what keeps namespaces out. */
const readLimits: Rule[0] = (allowed) =>
    typeof allowed === "string"
        ? { value: allowed === "All" ? [] : [`"${allowed}"`] }
        : readPairs()(readField(allowed, "matchLabels"));
const toAllowed = (from: unknown): unknown =>
    readField(from, "selector") ?? readField(from, "from") ?? "None";

const LONGER = { so: "certificates last longer" };
const EXPOSED = { lifted: "other clients may reach the listeners" };
const PLACE: Rule = [readText("none"), EXPOSED];
const REDIRECTED: Rule = [readText(), { lifted: "browsers are sent to another port" }];
const INTERNAL: Rule = [readPairs(/^[^=]*load-?balancer(?!.*=false$).*(internal|source-ranges)/i), EXPOSED];

export function compareGateway(args: GatewayTlsSettings): ListRows {
    const { listeners, certificates, annotations, infrastructure, parentGateway: parent } = args;
    const [redirect] = groupRedirects(args);
    return (readChild, children) => {
        // A new or renamed Certificate is compared with the longest one.
        const [longest] = children
            .flatMap(
                ({ suffix }) =>
                    (suffix.startsWith("certificate-") && readChild(suffix, "spec.duration")) || [],
            )
            .sort((a, b) => parseDuration(String(b.deployed)) - parseDuration(String(a.deployed)));
        const read = (path: string, convert?: typeof toAllowed) =>
            readChild("gateway", path, convert) ?? readChild("listeners", path, convert);
        const compareAllowed = (
            argument: string,
            path: string,
            next?: AllowedNamespacesArgs,
        ): Row | false => {
            const last = read(`spec.${path}.namespaces`, toAllowed);
            if (next === undefined || (next === "Same" && last?.deployed !== "None")) return false;
            const lifted = `${next === "All" ? "all" : "more"} namespaces may attach`;
            return [argument, last, next, [readLimits, { lifted }]];
        };
        const compareValidity = (argument: string, key: string, own: CertificateArgs = {}): Row => {
            const seconds = pulumi
                .output({ validity: own.validity, limits: (own.issuer ?? args.issuer).limits })
                .apply((known) => resolveTiming(known, { name: "", kind: "", ...known }).duration / 1_000);
            const last =
                readChild(`certificate-${key}`, "spec.duration") ??
                longest ??
                read("metadata.annotations", toAnnotatedDuration);
            return [argument, last, seconds, [readLifetime, LONGER]];
        };
        const names = [read("spec.listeners")?.deployed].flat().map((each) => readField(each, "name"));
        return [
            ...listeners.flatMap(({ name, allowedRoutes }) => {
                // A new listener is compared with the first.
                const path = `listeners.${Math.max(0, names.indexOf(name))}.allowedRoutes`;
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
                (last): Row | undefined =>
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
