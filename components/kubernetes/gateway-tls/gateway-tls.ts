/** Defines the GatewayTls component: a Gateway whose TLS certificates cert-manager issues and renews. */
import * as pulumi from "@pulumi/pulumi";
import type { CheckFailure } from "../../../provider/engine/resource";
import { throwIfFailures } from "../../../provider/shared/invalid-args";
import { isUpserting } from "../../shared/kubernetes/existing-objects";
import { checkWhenKnown, createInputGate } from "../../shared/pulumi/guard";
import { readObjectName, assertSafeRename } from "../../shared/children/labels";
import type { DeployedContext, Context } from "../../shared/children/context";
import { isRenderingYaml } from "../../shared/kubernetes/rendering";
import { report, warn } from "../../shared/pulumi/warn";
import type { GatewayTlsArgs } from "./args";
import {
    checkModes,
    checkReferencedNames,
    declareCertificates,
    type DeclaredCertificate,
} from "./certificate-resources";
import { checkAssumedLimits } from "./checks/certificate-changes";
import { claimObjects } from "./checks/claims";
import { checkRedirectChange } from "./checks/redirects";
import { reviewAnnotatedSecrets, reviewServedHosts } from "./checks/served-hosts";
import { checkClassChange } from "./controller/class-change";
import { isStatusRead } from "./controller/status-reader";
import { verifyWithController, type ControlledObject } from "./controller/verify";
import {
    buildAlerts,
    buildGateway,
    buildRedirect,
    buildRoute,
    listSecretNames,
    listHostNames,
    type ObjectInputs,
} from "./inputs";
import { findRenameWarnings } from "./secret-moves";
import { planGateway, type GatewayPlan } from "./plan";
import { declareObject, type GatewayContext } from "./resources";
import { getRouteKind, groupRedirects, type RouteKind } from "./routes";
import { createGatewaySchema } from "./schema";
import { Component } from "../../shared/component";
import type { DeployedChild } from "../../shared/state/find-deployment";
import { reportGatewayGains } from "./gains";
import type { GatewayTlsSettings } from "./checks/gateway-schema";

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
        const context = checkChanges(this.createChildContext(settings), settings);
        const certificates = declareCertificates(context);
        const gateway = declareGateway(context, certificates);
        const routes = declareRoutes(context, gateway.resource);
        reportGatewayGains(context, settings);
        const declared = { gateway, routes, certificates };
        const afterVerification = createInputGate(verifyWithController(context, declared));
        if (settings.alerts !== undefined)
            declareObject(context, "alerts", "PrometheusRule", buildAlerts(context, settings.alerts));

        this.gatewayName = gateway.name;
        this.namespace = pulumi.output(settings.namespace);
        this.secretNames = listSecretNames(context);
        this.hostNames = listHostNames(context);
        // The gate keeps the program running, and the component unfinished, until the controller has answered.
        this.registerOutputs({ ...this.collectOutputs(), gatewayName: afterVerification(gateway.name) });
    }
}

/** Starts the checks, and returns the context whose `gate` delays an input until they have passed. */
function checkChanges(context: Context, args: GatewayTlsSettings): GatewayContext {
    const { name, parent, guard, readChildren: readAll } = context;
    const readChildren = async () => (await readAll()).filter((child) => !isStatusRead(child));
    const deployed = { ...context, readChildren, readAll };
    const planned = checkWhenKnown(guard, args, (resolvedArgs) => {
        const plan = planGateway(name, resolvedArgs);
        throwIfFailures("GatewayTls", name, checkModes(args, resolvedArgs));
        claimObjects(parent, name, plan);
        return plan;
    });
    const plan = Promise.all([planned, readChildren()]).then((known) => reviewPlan(deployed, args, ...known));
    return { ...deployed, args, gatewayName: args.gatewayName ?? name, gate: createInputGate(plan), plan };
}

/** Compares the planned objects with the last deployment, and returns the plan if it passes. */
async function reviewPlan(
    context: Context,
    args: GatewayTlsSettings,
    plan: GatewayPlan | undefined,
    children: readonly DeployedChild[],
) {
    const { name, parent, guard } = context;
    const refuse = (failures: readonly CheckFailure[]) =>
        guard(() => {
            throwIfFailures("GatewayTls", name, failures);
        });
    if (args.gatewayName === undefined) await rejectGatewayRename(context, args);
    await refuse([...checkReferencedNames(args), ...checkRedirectChange(children, args)]);
    if (plan === undefined) {
        if (children.length > 0) report({ warnings: [{ text: UNKNOWN_WARNING, kind: "unknown" }] }, parent);
        return undefined;
    }
    const isRendering = await isRenderingYaml(parent);
    const reviews = [
        reviewAnnotatedSecrets(children, plan, isRendering || (await isUpserting(parent))),
        reviewServedHosts(children, plan, isRendering ? false : args.waitForReady),
    ];
    await refuse([...reviews.flatMap(({ failures }) => failures), ...checkAssumedLimits(children, plan)]);
    const warnings = [plan, ...reviews].flatMap((each) => each.warnings);
    for (const warning of [...warnings, ...findRenameWarnings(children, plan)]) warn(warning, parent);
    return plan;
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

function declareGateway(context: GatewayContext, certificates: readonly DeclaredCertificate[]) {
    const { args } = context;
    const certificatesUsable = Promise.all(certificates.map(({ usable }) => usable));
    const after = certificates.map(({ resource }) => resource);
    const suffix = getGatewaySuffix(args);
    const kind = args.parentGateway === undefined ? "Gateway" : "ListenerSet";
    const gate = createInputGate(Promise.all([context.plan, certificatesUsable, checkClassChange(context)]));
    const inputs = buildGateway({ ...context, gate });
    const options = { after, annotationSources: args.annotations };
    const resource = declareObject(context, suffix, kind, inputs, options);
    const name = context.gate([context.gatewayName, resource.urn] as const).apply(([value]) => value);
    return { suffix, kind, inputs, resource, name };
}

function declareRoutes(context: GatewayContext, gateway: pulumi.Resource): readonly ControlledObject[] {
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
