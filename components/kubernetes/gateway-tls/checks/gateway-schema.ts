/** Defines the defaults and limits of GatewayTls's arguments that do not depend on the component's name. */
import { z } from "zod";
import { textField } from "../../../shared/arguments/fields";
import { ifKnown, isGiven, knownEntries, refuseAll, refuseIf, rule } from "../../../shared/arguments/rules";
import { mapOf, schemaFor, type Settings } from "../../../shared/arguments/schema";
import { alertRuleFields, type AlertRuleArgs } from "../../alerts";
import { labelsField, namespaceField, objectNameField, secretNameField } from "../../api/fields";
import { CERT_MANAGER_GROUP, describeIssuer } from "../../api/issuer";
import { isSubdomain } from "../../api/names";
import { readinessFields } from "../../readiness";
import { validateAnnotations } from "../annotations";
import type { AddressArgs, GatewayTlsArgs, InfrastructureArgs, ParentGatewayArgs } from "../args";
import { findRedirectListener, getPort, getRedirectPort, isManaged, REDIRECT_LISTENER } from "../listeners";
import { certificateSchema, issuerSchema } from "./certificate-schema";
import { allowedNamespacesField } from "./fields";
import { listenersSchema, redirectField, routeSchema } from "./listener-schema";
import { spellArgument } from "../../../../provider/shared/text/naming";

export type GatewayTlsSettings = Settings<GatewayTlsArgs, typeof gatewaySchema>;
/** The settings with all outputs resolved. */
export type KnownSettings = z.output<typeof gatewaySchema>;

const CLASS_REMEDY = 'Use the name of a GatewayClass in the cluster, such as "cilium".';
/** Arguments that apply to a Gateway but not to a ListenerSet. */
const GATEWAY_ONLY_ARGS = [
    "gatewayClassName",
    "infrastructure",
    "addresses",
    "allowedListeners",
    "redirectHttp",
] as const;

export const gatewaySchema = schemaFor<GatewayTlsArgs>()
    .fields({
        namespace: namespaceField,
        gatewayClassName: textField(isSubdomain, `Invalid class name. ${CLASS_REMEDY}`),
        parentGateway: schemaFor<ParentGatewayArgs>().fields({
            name: textField(
                isSubdomain,
                "Invalid Gateway name. Use the name of an existing Gateway, without its namespace.",
            ),
            namespace: namespaceField,
        }),
        addresses: z.array(schemaFor<AddressArgs>().fields({ type: z.string().default("IPAddress") })),
        allowedListeners: allowedNamespacesField,
        issuer: issuerSchema,
        listeners: listenersSchema,
        certificates: mapOf(secretNameField, certificateSchema),
        routes: mapOf(objectNameField, routeSchema).default({}),
        redirectHttp: redirectField,
        alerts: schemaFor<AlertRuleArgs>().fields(alertRuleFields),
        infrastructure: schemaFor<InfrastructureArgs>().fields({ labels: labelsField }),
        annotations: z.custom<Record<string, string>>().default({}),
        labels: labelsField,
        ...readinessFields,
    })
    .check(
        refuseIf(
            (args) => !isGiven(args, "parentGateway") && !isGiven(args, "gatewayClassName"),
            "gatewayClassName",
            `The class name is missing. ${CLASS_REMEDY}`,
        ),
        rule((args, refuse) => {
            for (const key of GATEWAY_ONLY_ARGS)
                if (isGiven(args, "parentGateway") && (ifKnown(args, key) ?? false) !== false)
                    refuse(
                        key,
                        `With ${spellArgument("parentGateway")}, only the owner of that Gateway can set this. Remove it.`,
                    );
        }),
        rule((args, refuse) => {
            const { listeners } = args;
            const port = getRedirectPort(args);
            if (port === undefined) return;
            if (!findRedirectListener(args) && listeners.some(({ name }) => name === REDIRECT_LISTENER))
                refuse(
                    "listeners",
                    `"${REDIRECT_LISTENER}" is the name of the listener that redirects. Use another name for yours.`,
                );
            if (listeners.some((each) => getPort(each) === port && !["HTTP", "UDP"].includes(each.protocol)))
                refuse(
                    "redirectHttp.port",
                    `Another listener already uses port ${port}. Use a separate port for the redirect.`,
                );
            if (listeners.every(({ protocol }) => protocol !== "HTTPS"))
                refuse(
                    "redirectHttp",
                    `There is no HTTPS listener to redirect to. Remove ${spellArgument("redirectHttp")}.`,
                );
        }),
        rule(({ listeners, namespace }, refuse) => {
            // A user-supplied secret may be in another namespace, if a ReferenceGrant allows it.
            for (const [index, { tls }] of knownEntries(listeners).filter(([, each]) => isManaged(each)))
                for (const [place, { namespace: other = namespace }] of knownEntries(tls?.certificateRefs)) {
                    if (other === namespace) continue;
                    const reason = `The secret is in "${other}", but the Gateway is in "${namespace}": cert-manager only issues into a Certificate's own namespace. If something else fills that secret, set ${spellArgument("tls.ownCertificate")}. Otherwise remove its namespace.`;
                    refuse(`listeners[${index}].tls.certificateRefs[${place}].namespace`, reason);
                }
        }),
        rule(({ issuer: shared, certificates, namespace }, refuse) => {
            const others = knownEntries(certificates).map(
                ([secret, { issuer }]) => [`certificates["${secret}"].issuer`, issuer] as const,
            );
            for (const [property, issuer] of [["issuer", shared] as const, ...others]) {
                if (issuer?.kind !== "Issuer" || (issuer.namespace ?? namespace) === namespace) continue;
                if ((issuer.group ?? CERT_MANAGER_GROUP) !== CERT_MANAGER_GROUP) continue;
                const reason = `The ${describeIssuer(issuer)} cannot issue in other namespaces, but the Gateway is in "${namespace}". Use a ClusterIssuer, or an Issuer in "${namespace}".`;
                refuse(`${property}.namespace`, reason);
            }
        }),
        rule(({ annotations }, refuse) => {
            refuseAll(refuse, validateAnnotations(annotations));
        }),
        refuseIf(
            (args) => args.secretPerListener === true && isGiven(args, "certificates"),
            "secretPerListener",
            `Cannot be combined with certificates, where each listener names its secret in ${spellArgument("tls.certificateRefs")}. Remove one of them.`,
        ),
    );
