/** Defines the GatewayTls component: a Gateway whose TLS certificates cert-manager issues and renews. */
import * as pulumi from "@pulumi/pulumi";
import type { CheckFailure } from "../../../provider/engine/resource";
import { throwIfFailures } from "../../../provider/shared/invalid-args";
import { compareWithChildren, reportGains } from "../../shared/access/gains";
import { isUpserting } from "../../shared/kubernetes/existing-objects";
import { checkWhenKnown, createInputGate } from "../../shared/pulumi/guard";
import { readObjectName, assertSafeRename } from "../../shared/children/labels";
import type { DeployedContext } from "../../shared/children/context";
import { isRenderingYaml } from "../../shared/kubernetes/rendering";
import { report, warn } from "../../shared/pulumi/warn";
import type { GatewayTlsArgs } from "./args";
import {
    checkModes,
    checkReferencedNames,
    declareCertificates,
    type CertificateContext,
    type DeclaredCertificate,
} from "./certificate-resources";
import { checkAssumedLimits } from "./checks/certificate-changes";
import { claimObjects } from "./checks/claims";
import { checkRedirectChange } from "./checks/redirects";
import { reviewAnnotatedSecrets, reviewServedHosts } from "./checks/served-hosts";
import { checkClassChange } from "./controller/class-change";
import { isStatusRead } from "./controller/status-reader";
import { verifyWithController, type ControlledObject } from "./controller/verify";
import { compareGateway, compareHosts } from "./gains";
import {
    buildAlerts,
    buildGateway,
    buildRedirect,
    buildRoute,
    listSecretNames,
    type ObjectInputs,
} from "./inputs";
import { findRenameWarnings } from "./secret-moves";
import { planGateway, type GatewayPlan } from "./plan";
import { declareObject, type OwningComponent } from "./resources";
import { getRouteKind, groupRedirects, type RouteKind } from "./routes";
import { createGatewaySchema } from "./schema";
import { Component } from "../../shared/component";

/** The warning for a user who sets `retainOnDelete` on the component. */
const RETAINED_ROUTES_WARNING =
    "routes and listener sets that are taken out of the program stay in the cluster, and may still serve requests. Delete them with kubectl.";
const UNKNOWN_WARNING =
    "An argument is not known yet, so this preview cannot tell whether the hosts keep their certificates and their CA. The update checks that first, but only warns of another CA or Secret.";

/**
 * Creates a Gateway (Gateway API v1), or adds listeners to an existing one. cert-manager issues one certificate per
 * listener that terminates TLS, one shared certificate, or those in `certificates`. The component refuses mistakes that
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
        const plan = validateAndPlan(owner, deployed);
        // `gate` delays an input until validation has passed.
        const gate = createInputGate(plan);
        const gatewayName = settings.gatewayName ?? name;
        const context = { ...owner, gatewayName, gate, deployed, plan };
        const certificates = declareCertificates(context);
        const gateway = declareGateway(context, certificates);
        const routes = declareRoutes(context, gateway.resource);
        const hosts = { findGains: () => compareHosts(deployed) };
        reportGains(deployed, hosts, compareWithChildren(deployed, compareGateway(settings)));
        const afterVerification = createInputGate(
            verifyWithController(context, { gateway, routes, certificates, readChildren }),
        );
        if (settings.alerts !== undefined)
            declareObject(owner, "alerts", "PrometheusRule", buildAlerts(context, settings.alerts));
        this.gatewayName = gate([gatewayName, gateway.resource.urn] as const).apply(([value]) => value);
        this.namespace = pulumi.output(settings.namespace);
        this.secretNames = listSecretNames(context);
        this.hostNames = gate(settings.listeners.flatMap(({ hostname }) => hostname ?? [])).apply(
            (hostNames) => [...new Set(hostNames)],
        );
        this.registerOutputs({
            ...this.collectOutputs(),
            // Keeps the program running, and the component unfinished, until the controller has answered.
            gatewayName: afterVerification(this.gatewayName),
        });
    }
}

/**
 * Compares the arguments with the last deployment, and returns the planned Kubernetes objects.
 * `claimObjects` rejects objects that another component declares.
 */
function validateAndPlan(
    { component, name, args }: OwningComponent,
    deployed: DeployedContext,
): Promise<GatewayPlan | undefined> {
    const planned = checkWhenKnown(deployed.guard, args, (resolvedArgs) => {
        const plan = planGateway(name, resolvedArgs);
        throwIfFailures("GatewayTls", name, checkModes(args, resolvedArgs));
        claimObjects(component, name, plan);
        return plan;
    });
    const refuse = (failures: readonly CheckFailure[]) =>
        deployed.guard(() => {
            throwIfFailures("GatewayTls", name, failures);
        });
    return Promise.all([planned, deployed.readChildren()]).then(async ([plan, children]) => {
        if (args.gatewayName === undefined) await rejectGatewayRename(deployed, args);
        await refuse([...checkReferencedNames(args), ...checkRedirectChange(children, args)]);
        if (plan === undefined) {
            if (children.length > 0)
                report({ warnings: [{ text: UNKNOWN_WARNING, kind: "unknown" }] }, component);
            return undefined;
        }
        const isRendering = await isRenderingYaml(component);
        const reviews = [
            reviewAnnotatedSecrets(children, plan, isRendering || (await isUpserting(component))),
            reviewServedHosts(children, plan, isRendering ? false : args.waitForReady),
        ];
        await refuse([...reviews.flatMap(({ failures }) => failures), ...checkAssumedLimits(children, plan)]);
        const warnings = [
            ...plan.warnings,
            ...reviews.flatMap((review) => review.warnings),
            ...findRenameWarnings(children, plan),
        ];
        for (const warning of warnings) warn(warning, component);
        return plan;
    });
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
    certificates: readonly DeclaredCertificate[],
): ControlledObject {
    const { args } = context;
    const certificatesUsable = Promise.all(certificates.map(({ usable }) => usable));
    const after = certificates.map(({ resource }) => resource);
    const suffix = getGatewaySuffix(args);
    const kind = args.parentGateway === undefined ? "Gateway" : "ListenerSet";
    const gate = createInputGate(Promise.all([context.plan, certificatesUsable, checkClassChange(context)]));
    const inputs = buildGateway({ ...context, gate });
    const resource = declareObject(context, suffix, kind, inputs, {
        after,
        annotationSources: args.annotations,
    });
    return { suffix, kind, inputs, resource };
}

function declareRoutes(context: CertificateContext, gateway: pulumi.Resource): readonly ControlledObject[] {
    const { args } = context;
    const declare = (suffix: string, kind: RouteKind, inputs: ObjectInputs) => {
        const resource = declareObject(context, suffix, kind, inputs, { after: [gateway] });
        return { suffix, kind, inputs, resource };
    };
    return [
        ...Object.entries(args.routes).map(([key, route]) =>
            declare(`route-${key}`, getRouteKind(args, route), buildRoute(context, key, route)),
        ),
        ...groupRedirects(args).map((group) =>
            declare(`redirect-${group.suffix}`, "HTTPRoute", buildRedirect(context, group)),
        ),
    ];
}
