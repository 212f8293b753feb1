/** Tells the provider which of AccountMfa's arguments are secret. It would otherwise mask all of a partly secret input. */
import * as pulumi from "@pulumi/pulumi";
import { MASKED_VALUES_INPUT, toEngineTypes } from "../../../provider/engine/engine-names";
import { RESOURCE_TYPES } from "../../../provider/catalogue";
import { collectStrings } from "../../../provider/engine/classes/argument-strings";
import { canRunProviders } from "../../../provider/engine/classes/engine";
import type { AccountMfaArgs } from "./args";
import { withTransformation } from "../../shared/pulumi/transformations";

/** Keys, passwords and certificates are in no message and no summary, so the provider need not look for them. */
const NEVER_QUOTED = /Pems?$|^(password|secretKey|certificates)$/;

/** A program may give the component children of its own, which have other secrets and may have other providers. */
const OWN_TYPES = new Set(Object.keys(RESOURCE_TYPES).flatMap(toEngineTypes));

export async function readQuotableValues(args: AccountMfaArgs) {
    const { secret, plain, done } = collectStrings(args, (key) => !NEVER_QUOTED.test(key));
    await done;
    return { secret: [...secret], plain: [...plain] };
}

/** Gives each child a hidden input with the secret values, which the provider masks in all that it prints. */
export function withMaskedSecrets(
    name: string,
    args: AccountMfaArgs,
    opts: pulumi.ComponentResourceOptions,
): pulumi.ComponentResourceOptions {
    const secrets = readQuotableValues(args).then(({ secret }) =>
        secret.length > 0 ? pulumi.secret(secret) : canRunProviders() ? [] : undefined,
    );
    const addSecrets: pulumi.ResourceTransformation = ({ type, name: childName, props, opts: childOpts }) =>
        OWN_TYPES.has(type) && childName.startsWith(`${name}-`)
            ? { props: { ...props, [MASKED_VALUES_INPUT]: secrets }, opts: childOpts }
            : undefined;
    return withTransformation(opts, addSecrets);
}
