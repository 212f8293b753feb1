/** Defines what a mocked stack remembers from one deployment to the next. */
import type { ExportedResource } from "../../provider/engine/state/exported-state";
import type { AccountState } from "./services/outscale";
import { revealSecrets, type Properties } from "./values";

/** A resource as the program declares it. */
export interface Registration {
    readonly urn: string;
    readonly type: string;
    readonly name: string;
    readonly isCustom: boolean;
    /** The inputs, with secrets marked. In a preview, Pulumi's sentinel stands for each unknown value. */
    readonly inputs: Properties;
    /** The URN of its parent. */
    readonly parent?: string | undefined;
    /** `<URN>::<id>` of its explicit provider. */
    readonly provider?: string | undefined;
    /** The id of the existing object that the program reads or imports. */
    readonly existingId?: string | undefined;
    /** Whether the program only reads the object, with `get`. */
    readonly isRead?: boolean;
    /** The URNs of the resources that it waits for, including those in `propertyDependencies`. */
    readonly dependencies?: readonly string[];
    /** The URNs of the resources from which each input comes. */
    readonly propertyDependencies?: Readonly<Record<string, readonly string[]>>;
    /** The option `additionalSecretOutputs`. */
    readonly secretOutputs?: readonly string[];
    /** The option `ignoreChanges`. */
    readonly ignoredInputs?: readonly string[];
    /** The option `replaceOnChanges`. */
    readonly replacingInputs?: readonly string[];
    readonly isProtected?: boolean;
    /** The option `retainOnDelete`. */
    readonly isRetained?: boolean;
    /** The URN in the option `deletedWith`. */
    readonly deletedWith?: string | undefined;
}

export interface StoredResource extends Registration {
    readonly id: string;
    /** The outputs, with secrets marked. */
    readonly outputs: Properties;
    /** The name that it had when it was created. */
    readonly firstName: string;
    /** The inputs as its provider's `check` returned them. Only this package's resources have them. */
    readonly checkedInputs?: Properties;
}

export interface StackState {
    /** Each resource comes after those that it depends on. */
    readonly resources: readonly StoredResource[];
    /** The emulated OUTSCALE accounts, by the name of their provider. The default provider's name is "". */
    readonly accounts: ReadonlyMap<string, AccountState>;
    /** The private keys that would be in files, by path. */
    readonly keyFiles: ReadonlyMap<string, string>;
}

export const EMPTY_STATE: StackState = { resources: [], accounts: new Map(), keyFiles: new Map() };

/** Returns the name in a provider reference, or "" if there is no reference. */
export function parseProviderName(reference: string | undefined): string {
    return reference?.split("::").slice(3, -1).join("::") ?? "";
}

/** Returns the custom resources as `pulumi stack export --show-secrets` would. */
export function exportResources(resources: readonly StoredResource[]): readonly ExportedResource[] {
    return resources
        .filter(({ isCustom }) => isCustom)
        .map(({ urn, type, name, parent, provider, id, outputs, isRead, isRetained }) => ({
            urn,
            type,
            name,
            id,
            ...(parent !== undefined && { parent }),
            ...(provider !== undefined && { provider: parseProviderName(provider) }),
            outputs: revealSecrets(outputs),
            isPendingDelete: false,
            ...(isRead === true && { isExternal: true }),
            ...(isRetained === true && { isRetained }),
        }));
}
