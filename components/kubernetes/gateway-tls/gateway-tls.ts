/** Defines the GatewayTls component: a Gateway whose TLS certificates cert-manager issues and renews. */
import * as pulumi from "@pulumi/pulumi";
import { throwIfFailures } from "../../../provider/shared/invalid-args";
import { reportGains } from "../../shared/access/gains";
import { checkWhenKnown, createInputGate } from "../../shared/guard";
import { findArgFailures } from "../../shared/arguments/parse-args";
import { readObjectName, assertSafeRename, type DeployedContext } from "../../shared/labels";
import { isRenderingYaml } from "../../shared/rendering";
import { warn } from "../../shared/warn";
import type { GatewayTlsArgs } from "./args";
import {
    declareCertificates,
    type CertificateContext,
    type DeclaredCertificate,
} from "./certificate-resources";
import { reviewCertificateChanges } from "./checks/certificate-changes";
import { claimObjects } from "./checks/claims";
import type { KnownSettings } from "./checks/gateway-schema";
import { findRedirectWarnings, listKeepablePorts, readKeptPorts } from "./checks/redirects";
import { reviewServedHosts } from "./checks/served-hosts";
import { checkClassChange } from "./controller/class-change";
import { isStatusRead } from "./controller/status-reader";
import { verifyWithController, type ControlledObject } from "./controller/verify";
import { compareGateway } from "./gains";
import {
    buildAlerts,
    buildGateway,
    buildRedirect,
    buildRoute,
    findTlsListener,
    listSecretNames,
    type ObjectInputs,
} from "./inputs";
import { findRenameWarnings } from "./secret-moves";
import { planGateway, type GatewayPlan } from "./plan";
import { declareObject, type OwningComponent } from "./resources";
import { groupRedirects } from "./routes";
import { createGatewaySchema } from "./schema";
import { inferSecretPerListener, mayRelyOnAnnotations } from "./shared-certificate";
import { Component } from "../../shared/component";

/** The warning for a user who sets `retainOnDelete` on the component. */
const RETAINED_ROUTES_WARNING =
    "routes and listener sets that are taken out of the program stay in the cluster, and may still serve requests. Delete them with kubectl.";
const UNKNOWN_WARNING =
    "An argument is not known yet, so this preview cannot tell whether the hosts keep their certificates and their CA. The update checks that first, but only warns of another CA or Secret.";

/**
 * Creates a Gateway (Gateway API v1) that terminates TLS, or adds listeners to an existing one. cert-manager issues one
 * certificate per listener, one shared certificate, or those in `certificates`. The component refuses mistakes that
 * cert-manager or the Gateway would silently ignore. It does so in the preview if all arguments are known by then.
 */
export class GatewayTls extends Component {
    /** The name of the Gateway, or of the ListenerSet with `parentGateway`: what routes attach to. */
    public readonly gatewayName: pulumi.Output<string>;
    public readonly namespace: pulumi.Output<string>;
    /** The secrets with the certificates, in the Gateway's namespace. Each exists once its certificate is issued. */
    public readonly secretNames: pulumi.Output<string[]>;
    /** The host names of the listeners, without duplicates. */
    public readonly hostNames: pulumi.Output<string[]>;

    /** @throws PortcullisError InvalidInput listing every invalid argument, each with its remedy */
    constructor(name: string, args: GatewayTlsArgs, opts?: pulumi.ComponentResourceOptions) {
        super({ type: "portcullis:index:GatewayTls", retainWarning: RETAINED_ROUTES_WARNING }, name, opts);
        const settings = this.parseArgs(args, createGatewaySchema(name));
        const owner = { component: this, name, args: settings };
        const { readChildren, ...childContext } = this.createChildContext(settings);
        const deployed = {
            ...childContext,
            readChildren: async () => (await readChildren()).filter((child) => !isStatusRead(child)),
        };
        const explicitPerListener = settings.certificates === undefined ? settings.secretPerListener : false;
        // If the program does not choose, keep the last deployment's choice. A new Gateway gets the default.
        const isPerListener =
            explicitPerListener === undefined
                ? inferSecretPerListener(this, !mayRelyOnAnnotations(settings))
                : Promise.resolve(explicitPerListener);
        const keptPorts =
            listKeepablePorts(settings).length > 0 ? readKeptPorts(deployed, settings) : undefined;
        const plan = validateAndPlan(
            owner,
            deployed,
            explicitPerListener === undefined ? isPerListener : undefined,
            keptPorts,
        );
        // `gate` delays an input until validation has passed.
        const gate = createInputGate(plan);
        const gatewayName = settings.gatewayName ?? name;
        const context = { ...owner, gatewayName, isPerListener, gate, deployed, plan };
        const certificates =
            explicitPerListener === undefined
                ? isPerListener.then((perListener) => declareCertificates(context, perListener))
                : declareCertificates(context, explicitPerListener);
        const gateway = declareGateway(context, certificates);
        const routes =
            keptPorts?.then((ports) => declareRoutes(context, gateway.resource, ports)) ??
            declareRoutes(context, gateway.resource, []);
        reportGains(deployed, compareGateway(settings));
        const afterVerification = createInputGate(
            verifyWithController(context, { gateway, routes, certificates, readChildren }),
        );
        if (settings.alerts !== undefined)
            declareObject(owner, "alerts", "PrometheusRule", buildAlerts(context, settings.alerts));
        this.gatewayName = gate([gatewayName, gateway.resource.urn] as const).apply(([value]) => value);
        this.namespace = pulumi.output(settings.namespace);
        this.secretNames = listSecretNames(context);
        this.hostNames = gate(settings.listeners.map(({ hostname }) => hostname)).apply((hostNames) => [
            ...new Set(hostNames),
        ]);
        this.registerOutputs({
            // Keeps the program running, and the component unfinished, until the controller has answered.
            gatewayName: afterVerification(this.gatewayName),
            namespace: this.namespace,
            secretNames: this.secretNames,
            hostNames: this.hostNames,
            // Stored so that the next update keeps this choice if the program does not set it.
            secretPerListener: isPerListener,
        });
    }
}

/**
 * Compares the arguments with the last deployment, and returns the planned Kubernetes objects.
 * `claimObjects` rejects objects that another component declares.
 * @param inferredPerListener the value to use for `secretPerListener`, if the program does not set it
 * @param inferredPorts the ports that deployed redirects keep, if there can be any
 */
function validateAndPlan(
    { component, name, args }: OwningComponent,
    deployed: DeployedContext,
    inferredPerListener: Promise<boolean> | undefined,
    inferredPorts: Promise<readonly number[]> | undefined,
): Promise<GatewayPlan | undefined> {
    const needsState = inferredPerListener !== undefined || inferredPorts !== undefined;
    const initialCheck = checkWhenKnown(deployed.guard, args, (resolvedArgs) => {
        // `claimObjects` needs the final plan. If that depends on the last deployment, it is called below instead.
        const plan = planGateway(name, resolvedArgs);
        if (!needsState) claimObjects(component, name, plan);
        return { resolvedArgs, plan };
    });
    return Promise.all([initialCheck, inferredPerListener, inferredPorts, deployed.readChildren()]).then(
        async ([initial, isPerListener, keptPorts = [], children]) => {
            if (args.gatewayName === undefined) await rejectGatewayRename(deployed, args);
            if (initial === undefined) {
                if (children.length > 0) warn(UNKNOWN_WARNING, component);
                return undefined;
            }
            const plan = await deployed.guard(() => {
                if (!needsState) return initial.plan;
                const settings =
                    isPerListener === true
                        ? checkPerListener(name, initial.resolvedArgs)
                        : initial.resolvedArgs;
                const finalPlan = planGateway(name, settings, keptPorts);
                claimObjects(component, name, finalPlan);
                return finalPlan;
            });
            const certificateReview = reviewCertificateChanges(children, plan);
            const waitForReady = (await isRenderingYaml(component)) ? false : args.waitForReady;
            const hostReview = reviewServedHosts(children, plan, waitForReady);
            await deployed.guard(() => {
                throwIfFailures("GatewayTls", name, [...certificateReview.failures, ...hostReview.failures]);
            });
            const warnings = [
                ...plan.warnings,
                ...certificateReview.warnings,
                ...hostReview.warnings,
                ...findRenameWarnings(children, plan),
                ...findRedirectWarnings(children, initial.resolvedArgs, keptPorts),
            ];
            for (const warning of warnings) warn(warning, component);
            return plan;
        },
    );
}

/** Checks the arguments again, because the constructor did not know yet that `secretPerListener` would be true. */
function checkPerListener(name: string, args: KnownSettings): KnownSettings {
    const settings = { ...args, secretPerListener: true };
    throwIfFailures("GatewayTls", name, findArgFailures("GatewayTls", settings, createGatewaySchema(name)));
    return settings;
}

function getGatewaySuffix({ parentGateway }: GatewayTlsArgs): string {
    return parentGateway === undefined ? "gateway" : "listeners";
}

function rejectGatewayRename(deployed: DeployedContext, args: GatewayTlsArgs): Promise<void> {
    return assertSafeRename(deployed, {
        property: "gatewayName",
        planned: deployed.name,
        child: getGatewaySuffix(args),
        read: readObjectName,
        effect: "The Gateway and its certificates would be replaced.",
    });
}

function declareGateway(
    context: CertificateContext,
    certificates: readonly DeclaredCertificate[] | Promise<readonly DeclaredCertificate[]>,
): ControlledObject {
    const { args } = context;
    const listResources = (items: readonly DeclaredCertificate[]) => items.map(({ resource }) => resource);
    const certificatesUsable = Promise.resolve(certificates).then((items) =>
        Promise.all(items.map(({ usable }) => usable)),
    );
    const after =
        certificates instanceof Promise ? certificates.then(listResources) : listResources(certificates);
    const suffix = getGatewaySuffix(args);
    const kind = args.parentGateway === undefined ? "Gateway" : "ListenerSet";
    const gate = createInputGate(Promise.all([context.plan, certificatesUsable, checkClassChange(context)]));
    const inputs = buildGateway({ ...context, gate });
    const annotationSources = [args.annotations, args.certificates === undefined && args.issuer];
    const resource = declareObject(context, suffix, kind, inputs, { after, annotationSources });
    return { suffix, kind, inputs, resource };
}

function declareRoutes(
    context: CertificateContext,
    gateway: pulumi.Resource,
    keptPorts: readonly number[],
): readonly ControlledObject[] {
    const { args } = context;
    const declare = (suffix: string, kind: "HTTPRoute" | "TLSRoute", inputs: ObjectInputs) => {
        const resource = declareObject(context, suffix, kind, inputs, { after: [gateway] });
        return { suffix, kind, inputs, resource };
    };
    const routes = Object.entries(args.routes).map(([key, route]) => {
        const kind = findTlsListener(args, route) === undefined ? "HTTPRoute" : "TLSRoute";
        return declare(`route-${key}`, kind, buildRoute(context, key, route));
    });
    return [
        ...routes,
        ...groupRedirects(args, keptPorts).map((group) =>
            declare(`redirect-${group.suffix}`, "HTTPRoute", buildRedirect(context, group)),
        ),
    ];
}
