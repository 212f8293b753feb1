/** Imports VaultAccess's objects that exist in Vault but not in the state, as after a lost state or a restore. */
import type * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { PortcullisError } from "../../../provider/shared/errors";
import { valueIfKnown } from "../../shared/arguments/plain-values";
import type { ReadChildren } from "../../shared/state/find-deployment";
import { resolveUrn } from "../../shared/state/read-state";
import type { VaultLookups } from "../vault-pki/lookups";
import { getStackPrefix, readOwner } from "../vault-pki/ownership";
import { importIf, withTransform, type TransformOptions } from "../vault-pki/transforms";
import { replaceOptions } from "../../../provider/engine/classes/internals";

/** An existing object that the component wants to manage. */
export interface Claim {
    /** Such as `The auth method "oidc"`. */
    readonly what: string;
    /** The argument that decides the object's path. */
    readonly property: string;
    /** The URN of the component that the object is marked with. */
    readonly owner: string | undefined;
}

/** @throws PortcullisError `AmbiguousMatch` unless the object is this component's, or `adopt` allows taking it */
export function assertMayImport({ what, property, owner }: Claim, urn: string, adopt: boolean): void {
    if (owner === urn) return;
    // Refuse even with `adopt`: this update would delete the former component, and with it the imported objects.
    if (owner !== undefined && getStackPrefix(owner) === getStackPrefix(urn)) {
        throw conflictError(
            { what, property },
            "belongs to another component of this stack",
            `If you renamed or moved this component, add the option \`aliases: ["${owner}"]\`; if the state was lost too, first deploy it once under its former name. Otherwise, set another \`${property}\`.`,
        );
    }
    if (adopt) return;
    throw conflictError(
        { what, property },
        owner === undefined ? "was not created by VaultAccess" : `is managed by ${owner}`,
        `If nothing else manages it any more, set \`adopt: true\` for one update. Otherwise, set another \`${property}\`.`,
    );
}

function conflictError(
    { what, property }: Omit<Claim, "owner">,
    reason: string,
    remedy: string,
): PortcullisError {
    const problem = `${what} already exists, and ${reason}. It was not changed.`;
    return new PortcullisError({ code: "AmbiguousMatch", property, problem, remedy });
}

const groupSchema = z.object({
    id: z.string(),
    metadata: z.record(z.string(), z.string()).nullish(),
    alias: z.object({ id: z.string().optional() }).nullish(),
});

/**
 * Provides the resource options that import each child if it already exists. If Vault is unreachable, nothing is
 * imported. That is safe: Vault refuses to create a mount twice, and the other children wait for their mount.
 */
export class Takeover {
    constructor(
        private readonly component: pulumi.ComponentResource,
        private readonly lookups: VaultLookups,
        private readonly readChildren: ReadChildren,
        private readonly adopt: boolean,
    ) {}

    mountOptions(path: string, type: string, property: string): TransformOptions {
        return importIf(path, async () => {
            const existing = await this.lookups.readMount("sys/auth", path).catch(() => undefined);
            if (existing === undefined) return false;
            const claim = {
                what: `The auth method "${path}"`,
                property,
                owner: readOwner(existing.description),
            };
            if (existing.type !== type)
                throw conflictError(
                    claim,
                    `is of type "${existing.type}", not "${type}"`,
                    `Set another \`${property}\`.`,
                );
            return this.#shouldImport(path, claim);
        });
    }

    /** A role has the same owner as its mount. */
    roleOptions(mount: string, role: string): TransformOptions {
        const path = `auth/${mount}/role/${role}`;
        return importIf(
            path,
            async () => !(await this.#isInState(path)) && (await this.#read(path)) !== undefined,
        );
    }

    groupOptions(name: pulumi.Output<string>): TransformOptions {
        return importAs(async () => {
            const group = await this.#readGroup(name);
            if (group === undefined) return undefined;
            const claim = {
                what: `The group with the id ${group.id}`,
                property: "oidc.mount",
                owner: group.metadata?.owner,
            };
            return (await this.#shouldImport(group.id, claim)) ? group.id : undefined;
        });
    }

    /** An alias has the same owner as its group. */
    aliasOptions(groupName: pulumi.Output<string>): TransformOptions {
        return importAs(async () => {
            const id = (await this.#readGroup(groupName))?.alias?.id;
            return id === undefined || (await this.#isInState(id)) ? undefined : id;
        });
    }

    async #shouldImport(id: string, claim: Claim): Promise<boolean> {
        if (await this.#isInState(id)) return false;
        assertMayImport(claim, await resolveUrn(this.component.urn), this.adopt);
        return true;
    }

    async #isInState(id: string): Promise<boolean> {
        return (await this.readChildren(true)).some(({ outputs }) => outputs.id === id);
    }

    async #readGroup(groupName: pulumi.Output<string>): Promise<z.output<typeof groupSchema> | undefined> {
        const name = await valueIfKnown(groupName);
        if (name === undefined) return undefined;
        return groupSchema.safeParse(await this.#read(`identity/group/name/${name}`)).data;
    }

    #read(path: string): Promise<unknown> {
        return this.lookups.read(path).catch(() => undefined);
    }
}

/** Imports the child under the id that `findId` returns, if any. */
function importAs(findId: () => Promise<string | undefined>): TransformOptions {
    return withTransform(async ({ props, opts }) => {
        const id = await findId();
        return id === undefined ? undefined : replaceOptions({ props }, { ...opts, import: id });
    });
}
