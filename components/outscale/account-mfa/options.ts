/** Handles AccountMfa's resource options: rejects those without an effect, and keeps removable children deletable. */
import type * as pulumi from "@pulumi/pulumi";
import {
    findForeignProvider,
    TIMEOUT_OPTIONS,
    validateOptions,
    type UnsupportedOptions,
} from "../../../provider/engine/classes/options";
import { quoteArgument } from "../../../provider/shared/text/naming";

/**
 * Children inherit Pulumi's `protect` option, so without this override no client could be removed. `destroy` is still
 * blocked: it starts with the component's last lock-out check (an ApiAccessProof), which stays protected.
 */
export const UNPROTECTED = { protect: false } as const;

/** For the children that only check or record. Under `--diff`, their properties would bury the table of who gets in. */
export const HIDE_DIFFS = { hideDiffs: ["*"] };

const NOT_INHERITED_REMEDY = "Pulumi does not pass this option on to a component's resources. Remove it.";
const ROTATE_REMEDY = `Remove the option. For new keys and certificates, raise ${quoteArgument("authority.generation")}.`;
const VERSION_REMEDY = "The installed version of the package is used. Remove the option.";

const REMEDY_BY_OPTION: UnsupportedOptions = {
    ...TIMEOUT_OPTIONS,
    ignoreChanges: `Remove the option. To keep a rule that was made by hand, list it in ${quoteArgument("knownRules")}.`,
    replaceOnChanges: ROTATE_REMEDY,
    replacementTrigger: ROTATE_REMEDY,
    replaceWith: ROTATE_REMEDY,
    deleteBeforeReplace: "Old access is always removed only after the new access works. Remove the option.",
    import: "Remove the option: the component works on an existing account as it is.",
    additionalSecretOutputs:
        "Remove the option. Keys are always encrypted. To encrypt other values, use `pulumi.secret`.",
    hideDiffs: NOT_INHERITED_REMEDY,
    envVarMappings: `Set the option on a \`Provider\`, and pass that provider in ${quoteArgument("providers")}.`,
    version: VERSION_REMEDY,
    pluginDownloadURL: VERSION_REMEDY,
};

/** @throws PortcullisError `InvalidInput` */
export function validateComponentOptions(
    component: pulumi.Resource,
    name: string,
    opts: pulumi.ResourceOptions,
): void {
    validateOptions("AccountMfa", name, opts, REMEDY_BY_OPTION, findForeignProvider(opts, component));
}
