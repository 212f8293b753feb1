/** Describes who gets in with the certificates of SshCertificates, from its arguments or its deployed children. */
import { z } from "zod";
import { toAnyOf } from "../../../provider/shared/access/alternatives";
import type { PlannedInputs } from "../../../provider/engine/resource";
import type { Access, Gate } from "../../../provider/shared/access/gate";
import { SETTINGS_VARIABLE } from "../../../workloads/ssh/certificates/settings";
import type { WorkerTag } from "../../../workloads/ssh/rotation/settings";
import type { DeployedChild } from "../../shared/state/find-deployment";
import {
    buildLoginEntry,
    describeRoleGate,
    parseJsonOutput,
    readDeployedRoles,
    readDeployedRollouts,
    TAG_FIX,
    UNCHECKED_ON_WORKERS,
    type Roles,
} from "../access";
import type { CertificatesConfig } from "./config";
import { BOUNDARY, type ReadChild, type Setting } from "../../shared/access/gains";
import { readLifetime, readList, readText } from "../../shared/access/setting-values";
import { nameArgument } from "../../../provider/shared/text/naming";
import { listNetworks } from "./networks";

/** The certificates that one authority issues. */
interface Issuance {
    readonly authority: string;
    readonly principals: readonly string[];
    readonly sourceAddresses: readonly string[];
    /** Only whether there is one matters. */
    readonly command?: unknown;
}

type PlannedLists = PlannedInputs<Pick<Issuance, "principals" | "sourceAddresses">>;

/** Nothing expires: an authority has no end date, and clients get a new certificate for each login. */
export function describeAccess(
    name: string,
    config: CertificatesConfig,
    planned: Roles & PlannedLists & { readonly tag: unknown },
): Access {
    const unknown: string[] = [];
    const listKnown = (argument: keyof PlannedLists): string[] => {
        const items = [planned[argument]].flat();
        const known = items.filter((item) => typeof item === "string");
        if (known.length < items.length) unknown.push(argument);
        return known;
    };
    const [principals, sourceAddresses] = [
        listKnown("principals"),
        listNetworks(listKnown("sourceAddresses")),
    ];
    const { authorities, rules, mounts } = config;
    // The cast is safe: the tag comes from no output, so it is always known.
    const tag = planned.tag as WorkerTag;
    // An issuance without networks admits any, which unknown networks do not.
    const issuances =
        sourceAddresses.length === 0 && unknown.includes("sourceAddresses")
            ? []
            : authorities.map((authority) => ({
                  authority,
                  principals,
                  sourceAddresses,
                  command: rules.command,
              }));
    return {
        gates: describeGates(name, mounts !== undefined, planned, issuances, [tag], unknown),
        expiries: [],
    };
}

export function readDeployedGates(name: string, children: readonly DeployedChild[]): readonly Gate[] {
    const vaultIssuances = children.flatMap(readVaultRole);
    const issuances = [...children.flatMap(readSigner), ...vaultIssuances];
    if (issuances.length === 0) return [];
    return describeGates(
        name,
        vaultIssuances.length > 0,
        readDeployedRoles(children, "caller-"),
        issuances,
        readDeployedRollouts(children).map(({ tag }) => tag),
    );
}

function describeGates(
    name: string,
    usesVault: boolean,
    callers: Roles,
    issuances: readonly Issuance[],
    tags: readonly WorkerTag[],
    unknown: string[] = [],
): Gate[] {
    const entries = issuances.flatMap(({ authority, principals, sourceAddresses, command }) => {
        const address =
            sourceAddresses.length === 0 ? undefined : toAnyOf(sourceAddresses.map((within) => ({ within })));
        const hasForcedCommand = command !== undefined;
        return principals.flatMap((principal) =>
            tags.map((tag) => buildLoginEntry({ principal, authority, address, tag, hasForcedCommand })),
        );
    });
    // With Vault, callers only get the list of workers, without which `portcullis ssh` cannot log in.
    const title = usesVault ? `the list of SSH workers of "${name}"` : `the SSH signer of "${name}"`;
    const signing = usesVault
        ? "to whom Vault's policies give certificates"
        : "which other roles may call the signer";
    return [
        ...describeRoleGate({ argument: "callers", title, policyOutput: "callPolicy" }, callers),
        {
            id: "logins",
            title: `SSH with a certificate of "${name}"`,
            entries,
            protectBy: ["address"],
            ...(unknown.length > 0 && { unknown }),
            unchecked: [...UNCHECKED_ON_WORKERS, signing],
            fix: `keep the old value in ${nameArgument("authorities")}, ${nameArgument("principals")} or ${nameArgument("sourceAddresses")} beside the new one. Deploy, log in, and only then remove the old one. ${TAG_FIX}`,
            briefRecovery: "Correct the program, and run `pulumi up`, which needs no SSH.",
            recovery:
                "Correct the program and run `pulumi up`: it reaches the workers through Systems Manager, and needs none of your logins.",
        },
    ];
}

const functionSchema = z.object({ environment: z.object({ variables: z.record(z.string(), z.string()) }) });
const signerSchema = z.object({
    authorities: z.array(z.object({ name: z.string() })),
    principals: z.array(z.string()),
    sourceAddresses: z.array(z.string()).default([]),
    command: z.string().optional(),
});

/** The signer and Vault's roles change only after the workers trust their authorities, so they show what works. */
function readSigner({ suffix, outputs }: DeployedChild): readonly Issuance[] {
    if (suffix !== "signer-function") return [];
    const variables = functionSchema.safeParse(outputs).data?.environment.variables;
    const settings = parseJsonOutput(signerSchema, variables?.[SETTINGS_VARIABLE]);
    return settings?.authorities.map(({ name }) => ({ authority: name, ...settings })) ?? [];
}

const vaultRoleSchema = z.object({
    allowUserCertificates: z.boolean().nullish(),
    allowedUsers: z.string().nullish(),
    defaultUser: z.string().nullish(),
    defaultCriticalOptions: z.record(z.string(), z.string()).nullish(),
});

function readVaultRole({ suffix, outputs }: DeployedChild): readonly Issuance[] {
    const [, authority] = /^authority-(.+)-role$/.exec(suffix) ?? [];
    const role = vaultRoleSchema.safeParse(outputs).data;
    if (authority === undefined || role === undefined) return [];
    const options = role.defaultCriticalOptions ?? {};
    // A role that was changed by hand may sign for nobody. Vault allows its default user without listing it.
    const users = role.allowUserCertificates === false ? [] : [role.allowedUsers, role.defaultUser];
    const split = (...lists: readonly unknown[]): string[] => [...new Set(lists.join().match(/[^,\s]+/g))];
    return [
        {
            authority,
            principals: split(...users),
            sourceAddresses: split(options["source-address"]),
            command: options["force-command"],
        },
    ];
}

const VALIDITY = { read: readLifetime, so: "certificates last longer" };
const EXTENSIONS = { read: readList(), so: "sessions may do more" };
const COMMAND = { read: readText(), lifted: "sessions run another command" };

/** All of Vault's roles have the same rules, so a new authority's is compared with a deployed one. */
export function listSigningSettings(
    read: ReadChild,
    children: readonly DeployedChild[],
    { rules }: CertificatesConfig,
    boundary: unknown,
): (Setting | false)[] {
    const [role] = children.flatMap((child) => (readVaultRole(child).length > 0 ? child.suffix : [])).sort();
    const readRule = (ofSigner: string, ofRole: string, convert?: (part: unknown) => unknown) =>
        read("signer-function", `environment.variables.${SETTINGS_VARIABLE}.${ofSigner}`) ??
        (role === undefined ? undefined : read(role, ofRole, convert));
    const extensions = readRule("extensions", "allowedExtensions", (text) => String(text).split(","));
    return [
        ["validity", readRule("validitySeconds", "maxTtl"), rules.validitySeconds, VALIDITY],
        ["extensions", extensions, rules.extensions, EXTENSIONS],
        // The entries show when a forced command comes or goes.
        rules.command !== undefined && [
            "command",
            readRule("command", "defaultCriticalOptions.force-command"),
            rules.command,
            COMMAND,
        ],
        ["permissionsBoundary", "recorded", boundary, BOUNDARY],
    ];
}
