/** Declares AccountMfa's ApiAccessPlan ("the plan"), which checks API access rules for lock-outs before any change. */
import * as pulumi from "@pulumi/pulumi";
import { canRunProviders } from "../../../provider/engine/classes/engine";
import { ApiAccessPlan } from "../../../provider/outscale/classes/api-access-plan";
import type { DeclaredRuleArgs } from "../../../provider/outscale/classes/api-access-proof";
import type { ProtectedIdentityArgs, SharedArgs } from "../../../provider/outscale/classes/shared";
import {
    describePendingSession,
    hasOwnSecureMode,
    isSessionDeployed,
    planSecureMode,
    wantsSession,
} from "./outputs/pending-session";
import { buildProtectedIdentities } from "./clients";
import { HIDE_DIFFS } from "./options";
import { withHints } from "./hints";
import {
    listDefaultRules,
    isAuthorityManaged,
    recordKeptRules,
    buildManagedRules,
    usesClientNames,
    toPlannedRule,
    type ManagedRule,
} from "./rules";
import { readQuotableValues } from "./secrets";
import type { Setup } from "./setup";
import type { AccountSettings } from "./schema";
import { nameInputs } from "../../../provider/engine/classes/dynamic";

/** The values and options that the resources declared after the plan need. */
export interface Plan {
    /** The rules that the component creates. */
    readonly managedRules: readonly ManagedRule[];
    /** The default rules (those that the account came with) that the user keeps. */
    readonly keptRules: readonly DeclaredRuleArgs[];
    /** The identities that must never lose access. */
    readonly protect: ProtectedIdentityArgs[];
    /** The client certificates with which Pulumi authenticates, for resources that cannot read them from the plan. */
    readonly certificateArgs: Pick<SharedArgs, "clientCertificates">;
    /** The stored list of the clients' certificates. */
    readonly certificateList: pulumi.Output<unknown>;
    /** Options for resources that must wait for the plan's check. */
    readonly childOpts: { readonly parent: pulumi.Resource; readonly dependsOn: pulumi.Resource[] };
}

/** Declares the plan. Other resources find it by name, and read its protected identities and client certificates. */
export function createPlan(setup: Setup): Plan {
    const { name, args, parent, authorities, clients, operator, hints, readChildren } = setup;
    // The operator is the client that Pulumi authenticates as.
    const { credentials, argument = "operator" } = operator;
    const names = nameInputs({ "clientCertificates[0]": argument });
    const certificateArgs = credentials === undefined ? {} : { clientCertificates: credentials, ...names };
    const protectedIdentities = buildProtectedIdentities(args, clients, authorities);
    const managedRules = buildManagedRules(args, authorities.accepted, clients);
    const defaultRules = listDefaultRules(args);
    // For each default rule that the user keeps, declare a resource that reads the rule's id and IP ranges.
    const keptRules = recordKeptRules(setup, defaultRules, certificateArgs);
    // The plan takes rules without ids, because its check never calls the API.
    const plannedKeptRules = keptRules.map(({ ruleId: _ruleId, ...rule }) => rule);
    const inputs = {
        name,
        rules: [...managedRules.map(toPlannedRule), ...plannedKeptRules],
        protect: protectedIdentities,
        clientCertificates: credentials ?? [],
        ...names,
        holders: clients.map((client) => ({
            name: client.name,
            commonName: client.commonName,
            ...(client.issuer === undefined ? {} : { issuer: client.issuer }),
        })),
        // `rule.who` describes the callers that a rule admits, in words. The preview lists the callers that lose access
        // because a default rule is deleted (`closes`), and the callers that keep access (`stays`).
        closes: defaultRules.filter((rule) => !rule.isKept).map((rule) => rule.who),
        stays: defaultRules.filter((rule) => rule.isKept).map((rule) => rule.who),
        // Pulumi encrypts what the provider stores under the name of a secret input.
        ...(canRunProviders() && {
            secretSummary: pulumi.secret(readQuotableValues(args)),
            // The provider replaces this with the list of all certificates, and so encrypts that if a part of this is secret.
            certificateList: clients.map((client) => ({
                name: client.name,
                commonName: client.commonName,
                certificatePem: client.certificatePem,
                isGiven: client.issuer === undefined,
            })),
        }),
    };
    const keylessClients =
        credentials === undefined && args.clients !== undefined
            ? clients.map(({ commonName, certificatePem }) => ({ commonName, certificatePem }))
            : undefined;
    const deployed = canRunProviders() ? readChildren() : undefined;
    const sessionHints = {
        session: deployed?.then((children) => describePendingSession(args, children)),
        hadSession: deployed?.then(isSessionDeployed),
        hadSecureMode: deployed?.then(hasOwnSecureMode),
        secureMode: deployed?.then((children) => planSecureMode(args, children)),
    };
    const plan = { ...buildPlanHints(args, managedRules), keylessClients, ...sessionHints };
    const opts = { parent, ...HIDE_DIFFS };
    const resource = new ApiAccessPlan(`${name}-plan`, withHints(inputs, { ...hints, plan }), opts);
    return {
        managedRules,
        keptRules,
        protect: protectedIdentities,
        certificateArgs,
        childOpts: { parent, dependsOn: [resource] },
        certificateList: pulumi.output<unknown>(Reflect.get(resource, "certificateList")),
    };
}

function buildPlanHints(args: AccountSettings, managedRules: readonly ManagedRule[]): object {
    return {
        // Whether the component creates the certificate authority itself.
        isMade: isAuthorityManaged(args),
        isWithoutCertificates: args.clients === undefined,
        onlyClients: args.onlyClients,
        setsProtect: args.protect !== undefined,
        rules: managedRules.map((rule) => ({
            name: rule.name,
            authority: rule.authority?.label,
            // Whether the rule's common names come from the component's `clients`.
            namesClients: usesClientNames(rule),
        })),
        defaultRules: listDefaultRules(args).map(({ suffix, ...rule }) => ({ name: suffix, ...rule })),
        knownRules: args.knownRules,
        inUse: args.inUse,
        allowLockout: args.allowLockout,
        hasSession: wantsSession(args),
    };
}
