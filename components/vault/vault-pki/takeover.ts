/** Imports VaultPki's objects that exist in Vault but not in the state, as after a destroy or a failed update. */
import type * as pulumi from "@pulumi/pulumi";
import { invalidInput } from "../../../provider/shared/errors";
import type { ReadChildren } from "../../shared/state/find-deployment";
import { resolveUrn } from "../../shared/state/read-state";
import { warn } from "../../shared/warn";
import { deriveIssuerName } from "./authority/issuer";
import type { LastUpdate } from "./last-update";
import type { VaultLookups } from "./lookups";
import { decideTakeover, markDescription, type MountClaim } from "./ownership";
import { importIf, withTransform, type TransformOptions } from "./transforms";
import { replaceOptions } from "../../../provider/engine/classes/internals";

interface ChildMountClaim extends Pick<MountClaim, "property" | "path" | "type" | "baseDescription"> {
    /** The suffix of the mount's resource name. */
    readonly suffix: string;
    /**
     * Returns whether the last update had this mount at any path. Only set for mounts that the provider moves when
     * their path changes. Such a mount must not be imported again: it keeps its first path as its id, so Pulumi would
     * see the import as a replacement, and delete the mount.
     */
    readonly mayHaveMoved?: (lastUpdate: LastUpdate) => boolean;
}

/** The component's last outputs and children, from the stack's state. */
interface DeployedState {
    readonly lastUpdate: Promise<LastUpdate>;
    readonly readChildren: ReadChildren;
}

/**
 * Provides the resource options that import each child if it already exists. If Vault is unreachable, nothing is
 * imported; that is safe, because Vault refuses to create a duplicate.
 */
export class Takeover {
    constructor(
        private readonly component: pulumi.ComponentResource,
        private readonly lookups: VaultLookups,
        private readonly deployed: DeployedState,
        private readonly adopt: boolean,
    ) {}

    /** Appends the component's URN to a mount's description, to mark the component as its owner. */
    async markAsOwned(description: string): Promise<string> {
        return markDescription(description, await resolveUrn(this.component.urn));
    }

    /** Imports the PKI mount. `issuerName` is the name of the issuer in the `signed` argument, if any. */
    pkiMountOptions(path: string, baseDescription: string, issuerName: string | undefined): TransformOptions {
        // A `destroy` leaves the mount behind with its issuer, but without roles.
        const isAbandoned = async (): Promise<boolean> =>
            !(await this.lookups.hasRoles(path)) &&
            (await this.lookups.listIssuers(path)).some(
                ({ certificate }) => deriveIssuerName(certificate) === issuerName,
            );
        const claim = { property: "mount", suffix: "mount", path, type: "pki", baseDescription };
        const wasDeployed = (lastUpdate: LastUpdate) => hadPkiMount(lastUpdate, path);
        return this.#mountOptions("sys/mounts", claim, wasDeployed, isAbandoned);
    }

    authMountOptions(path: string): TransformOptions {
        const claim = {
            property: "authMount",
            suffix: "auth",
            path,
            type: "approle",
            baseDescription: "",
            mayHaveMoved: (lastUpdate: LastUpdate) => findAuthMount(lastUpdate) !== undefined,
        };
        return this.#mountOptions("sys/auth", claim, (lastUpdate) => findAuthMount(lastUpdate) === path);
    }

    /** Imports the mount of the canary, an entry written before each snapshot so that a restore can be verified. */
    canaryMountOptions(path: string, property: string, baseDescription: string): TransformOptions {
        const claim = {
            property,
            suffix: "canary",
            path,
            type: "kv",
            baseDescription,
            mayHaveMoved: (lastUpdate: LastUpdate) => findCanaryMount(lastUpdate) !== undefined,
        };
        const wasDeployed = (lastUpdate: LastUpdate) => findCanaryMount(lastUpdate) === path;
        return this.#mountOptions("sys/mounts", claim, wasDeployed);
    }

    /** Imports an existing AppRole if it grants this component's policy, which is named after the PKI mount. */
    appRoleOptions(backend: string, roleName: string, policyName: string): TransformOptions {
        const path = `auth/${backend}/role/${roleName}`;
        return importIf(path, async () => {
            const policies = await this.lookups.readAppRolePolicies(path).catch(() => undefined);
            if (policies === undefined) return false;
            if (this.adopt || policies.includes(policyName)) return true;
            // The last update deployed this role, so it is already in the state and needs no warning.
            const roles = Object.values((await this.deployed.lastUpdate).approles ?? {});
            if (roles.some((role) => role?.path === backend && role.roleName === roleName)) return false;
            warn(
                `The AppRole at ${path} already exists, without the policy "${policyName}": Vault refuses to create it again. If nothing else uses it, set \`adopt: true\` for one update. Otherwise, give this component's AppRole another \`name\`.`,
                this.component,
            );
            return false;
        });
    }

    /** Refuses a policy name that another AppRole had in the last deployment, whose cleanup would delete the role. */
    policyOptions(suffix: string, policyName: string, property: string): TransformOptions {
        return withTransform(async () => {
            const matches = (await this.deployed.readChildren()).filter(
                (child) => child.suffix.endsWith("-policy") && child.outputs.name === policyName,
            );
            if (matches.length === 0 || matches.some((child) => child.suffix === suffix)) return undefined;
            throw invalidInput(
                `${property}.name`,
                "Another AppRole of this component has that name in the last deployment.",
                "Rename or remove that AppRole and deploy. Reuse its name in a later deployment.",
            );
        });
    }

    /** Makes the CSR reuse the key `keyName` if Vault already has it, because a CSR resource cannot be imported. */
    csrOptions(backend: string, keyName: string): TransformOptions {
        return withTransform(async ({ props, opts }) => {
            const keyNames = await this.lookups.listKeyNames(backend).catch(() => undefined);
            if (keyNames?.includes(keyName) === false) return undefined;
            const lastUpdate = await this.deployed.lastUpdate;
            const isNewPath = lastUpdate.signPath !== undefined && !hadPkiMount(lastUpdate, backend);
            // Unless the mount's path has changed, keep the CSR that is in the state, however its key was obtained.
            const ignoreChanges = [...(opts.ignoreChanges ?? []), ...(isNewPath ? [] : ["type", "keyRef"])];
            const inputs = keyNames === undefined ? props : { ...props, type: "existing", keyRef: keyName };
            return replaceOptions({ props: inputs }, { ...opts, ignoreChanges });
        });
    }

    #mountOptions(
        listPath: "sys/mounts" | "sys/auth",
        claim: ChildMountClaim,
        wasDeployed: (lastUpdate: LastUpdate) => boolean,
        isAbandoned = () => Promise.resolve(false),
    ): TransformOptions {
        return importIf(claim.path, async () => {
            const existing = await this.lookups.readMount(listPath, claim.path).catch(() => undefined);
            const [lastUpdate, children] = await Promise.all([
                this.deployed.lastUpdate,
                this.deployed.readChildren(),
            ]);
            // The last update's outputs can name a mount that is not in the state: the component did not manage it, or
            // a refresh has dropped it since.
            const isMissingFromChildren =
                children.length > 0 && !children.some(({ suffix }) => suffix === claim.suffix);
            const isInState = !isMissingFromChildren && wasDeployed(lastUpdate);
            const { shouldImport, warning } = decideTakeover(existing, {
                ...claim,
                urn: await resolveUrn(this.component.urn),
                adopt: this.adopt,
                wasDeployed: isInState,
                isAbandoned:
                    existing?.type === claim.type && !isInState && (await isAbandoned().catch(() => false)),
            });
            if (!isMissingFromChildren && claim.mayHaveMoved?.(lastUpdate) === true) return false;
            if (warning !== undefined) warn(warning, this.component);
            return shouldImport;
        });
    }
}

function findAuthMount({ approles }: LastUpdate): string | undefined {
    return (approles?.certManager ?? approles?.snapshot ?? approles?.drill)?.path;
}

function findCanaryMount({ canaryMount, approles }: LastUpdate): string | undefined {
    return canaryMount ?? approles?.snapshot?.canaryMount;
}

function hadPkiMount({ signPath }: LastUpdate, mount: string): boolean {
    return signPath?.startsWith(`${mount}/sign/`) === true;
}
