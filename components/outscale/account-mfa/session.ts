/**
 * Declares AccountMfa's access keys, and the account's policy for keys: expiry, the trusted session and the secure
 * mode.
 */
import type * as pulumi from "@pulumi/pulumi";
import { AccessKey } from "../../../provider/outscale/classes/access-key";
import { ApiAccessPolicy } from "../../../provider/outscale/classes/api-access-policy";
import { KeyAudit, type AccountRecord } from "../../../provider/outscale/classes/key-audit";
import { createLabelAliases } from "../../shared/children/labels";
import { withHints } from "./hints";
import { wantsSession } from "./outputs/pending-session";
import type { Plan } from "./plan";
import type { Setup } from "./setup";
import { nameInputs } from "../../../provider/engine/classes/dynamic";

export interface SessionBaseline {
    /** The account's keys and policy before any change. */
    readonly found: pulumi.Output<AccountRecord>;
    /** The step that relaxes a stricter existing policy, which might not allow the new keys. */
    readonly relaxed: pulumi.Resource;
}

/** Records the account's keys and policy, and relaxes the policy if needed. Does nothing without a policy for keys. */
export function prepareTrustedSession(
    { name, args }: Setup,
    { childOpts }: Plan,
): SessionBaseline | undefined {
    const keyPolicy = args.trustedSession ?? args.expiringKeys;
    if (keyPolicy === undefined) return undefined;
    const { maxAccessKeyExpiration } = keyPolicy;
    // `plan` names the component's ApiAccessPlan resource, which supplies the client certificates for API calls.
    const audit = new KeyAudit(`${name}-keys-found`, { maxAccessKeyExpiration, plan: name }, childOpts);
    const relaxed = new ApiAccessPolicy(
        `${name}-policy-relaxed`,
        { maxAccessKeyExpiration, requireTrustedEnv: true, onlyRelax: true, plan: name },
        { ...childOpts, dependsOn: [...childOpts.dependsOn, audit] },
    );
    return { found: audit.found, relaxed };
}

export function createAccessKeys(
    setup: Setup,
    { childOpts }: Plan,
    baseline: SessionBaseline | undefined,
): ReadonlyMap<string, AccessKey> {
    const { name, args } = setup;
    // An adopted key whose label is renamed would otherwise be deactivated under the old one.
    const findAliases = createLabelAliases(setup, {
        property: "accessKeys",
        values: Object.fromEntries(
            Object.entries(args.accessKeys).flatMap(([label, { adoptId }]) =>
                adoptId ? [[`key-${label}`, adoptId]] : [],
            ),
        ),
        readValue: ({ outputs }) => outputs.found && outputs.accessKeyId,
    });
    const dependsOn = [...childOpts.dependsOn, ...(baseline === undefined ? [] : [baseline.relaxed])];
    const keys = Object.entries(args.accessKeys).map(([keyName, accessKeyArgs]): [string, AccessKey] => [
        keyName,
        new AccessKey(
            `${name}-key-${keyName}`,
            { ...accessKeyArgs, ...(args.inUse !== undefined && { inUse: args.inUse }), plan: name },
            { ...childOpts, dependsOn, aliases: findAliases(`key-${keyName}`) },
        ),
    ]);
    return new Map(keys);
}

/**
 * Sets the expiration dates in `expire`, deletes the keys in `remove`, and then sets the policy. These
 * steps wait for the new keys, and for the last check that the access rules do not lock the operator out.
 */
export function requireTrustedSession(
    { name, args }: Setup,
    { childOpts, certificateArgs }: Plan,
    baseline: SessionBaseline | undefined,
    keys: ReadonlyMap<string, AccessKey>,
    lockoutCheck: pulumi.Resource,
): ApiAccessPolicy | undefined {
    const { secureMode, allowLockout } = args;
    const argument = args.trustedSession ? "trustedSession" : "expiringKeys";
    const keyPolicy = args[argument];
    if (keyPolicy === undefined || baseline === undefined) return undefined;
    const { maxAccessKeyExpiration, expire, remove } = keyPolicy;
    // A destroy deletes the audit and the policy while the account still requires a client certificate. Both resources
    // therefore store a copy of the certificates that Pulumi presents.
    const certificates = withHints(certificateArgs, { component: name });
    const dependsOn = [...childOpts.dependsOn, lockoutCheck, ...keys.values()];
    const auditArgs = {
        maxAccessKeyExpiration,
        ...(expire === undefined ? {} : { expire }),
        ...(remove === undefined ? {} : { remove }),
        record: baseline.found,
        triggers: [...keys.values()].flatMap(({ accessKeyId, expirationDate }) => [
            accessKeyId,
            expirationDate.apply((date) => date ?? ""),
        ]),
        ...certificates,
    };
    const audit = new KeyAudit(`${name}-keys`, auditArgs, { ...childOpts, dependsOn });
    const policyArgs = {
        maxAccessKeyExpiration,
        // A session that stayed after the secure mode would waive the certificates for every key.
        ...((wantsSession(args) || secureMode === false) && { requireTrustedEnv: wantsSession(args) }),
        ...(secureMode !== undefined && { secureMode }),
        ...(secureMode === true && allowLockout !== undefined && { allowLockout }),
        blocking: audit.blocking,
        blockingRules: audit.blockingRules,
        record: baseline.found,
        plan: name,
        ...certificates,
        ...nameInputs({ blocking: argument, blockingRules: argument }),
    };
    return new ApiAccessPolicy(`${name}-policy`, policyArgs, {
        ...childOpts,
        dependsOn: [...dependsOn, audit],
    });
}
