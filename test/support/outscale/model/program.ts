/** A program with one AccountMfa as plain data, and the Pulumi program that declares it. */
import * as pulumi from "@pulumi/pulumi";
import { AccountMfa, type AccountMfaArgs } from "../../../../sdk";
import type { Protected } from "../../../oracles/outscale/protected-access";
import { EC } from "../account-program";
import { ADDRESSES, BACKUP, toRange } from "./addresses";

/** What serves the resources. With `remote` the plugin also constructs the component, as for other languages. */
export type Serving = "dynamic" | "plugin" | "remote";

/** What makes the component's URN. */
export interface Place {
    readonly name: string;
    /** Whether it is the child of another component. */
    readonly isWrapped: boolean;
}

export interface CertificateRule {
    readonly cns?: string[];
    readonly ipRanges?: string[];
}

export interface Program {
    readonly place: Place;
    readonly aliases: readonly Place[];
    readonly clients: readonly string[];
    readonly backups: readonly string[];
    readonly generation: number;
    readonly keepPrevious?: boolean | undefined;
    readonly rules?: Readonly<Record<string, CertificateRule>> | undefined;
    /** A client without an address is protected from everywhere. */
    readonly protect?: readonly Partial<Protected>[] | undefined;
    readonly operator?: string | undefined;
    readonly onlyClients?: boolean | undefined;
    readonly keepDefaultRule?: boolean | undefined;
    readonly keepCockpitRule?: boolean | undefined;
    /** Only set where an error asks for it. */
    readonly defaultRuleId?: string | undefined;
    readonly allowLockout?: string | undefined;
    readonly hasAccessKey?: boolean | undefined;
    readonly knownRules?: readonly string[] | undefined;
    readonly retainOnDelete?: boolean | undefined;
    /** Pulumi's option `protect`. */
    readonly isProtected?: boolean | undefined;
}

/** README's program, with clients that are not in the order of the alphabet. */
export const FIRST_PROGRAM: Program = {
    place: { name: "account", isWrapped: false },
    aliases: [],
    clients: ["pipeline", "ada"],
    backups: [BACKUP],
    generation: 1,
};

/** Whom the program protects, at each address that the check calls from. */
export function listProtected({ protect, clients }: Program): readonly Protected[] {
    const entries = protect ?? clients.map((client): Partial<Protected> => ({ client }));
    return entries.flatMap(({ client, address }) =>
        (address === undefined ? ADDRESSES : [address]).map((each) => ({ client, address: each })),
    );
}

export function isSamePlace(one: Place, other: Place): boolean {
    return one.name === other.name && one.isWrapped === other.isWrapped;
}

/** Declares the component in the running Pulumi program, and returns the stack's outputs. */
export function declareProgram(program: Program, serving: Serving): Record<string, unknown> {
    const { place, aliases, retainOnDelete, isProtected } = program;
    const options = dropUndefined({
        parent: place.isWrapped ? new pulumi.ComponentResource(WRAPPER, "platform") : undefined,
        aliases: aliases.map((old) => (old.isWrapped === place.isWrapped ? { name: old.name } : toUrn(old))),
        retainOnDelete,
        protect: isProtected,
    });
    const Component = serving === "remote" ? RemoteAccountMfa : AccountMfa;
    const { certificates, ruleIds, otherRules } = new Component(place.name, toArgs(program), options);
    return { certificates, ruleIds, otherRules };
}

const TOKEN = "portcullis:index:AccountMfa";
const WRAPPER = "model:index:Platform";

function toUrn({ name, isWrapped }: Place): string {
    const type = isWrapped ? `${WRAPPER}$${TOKEN}` : TOKEN;
    return `urn:pulumi:${pulumi.getStack()}::${pulumi.getProject()}::${type}::${name}`;
}

function toArgs(program: Program): AccountMfaArgs {
    const { generation, keepPrevious, backups } = program;
    const optional = dropUndefined({
        backupIpRanges: backups.length > 0 ? backups.map(toRange) : undefined,
        rules: program.rules,
        protect: program.protect?.map(({ client, address = "" }) => {
            if (client === undefined) return { name: `backup ${address}`, sourceIp: address };
            return address === "" ? { client } : { client, sourceIp: address };
        }),
        operator: program.operator,
        onlyClients: program.onlyClients,
        keepDefaultRule: program.keepDefaultRule,
        keepCockpitRule: program.keepCockpitRule,
        defaultRule: program.defaultRuleId === undefined ? undefined : { ruleId: program.defaultRuleId },
        accessKeys:
            program.hasAccessKey === true
                ? { deploy: { tag: "deploy", expirationDate: "2099-01-01" } }
                : undefined,
        knownRules: program.knownRules?.slice(),
        allowLockout: program.allowLockout,
    });
    return {
        authority: { ...EC, generation, ...dropUndefined({ keepPrevious }) },
        clients: Object.fromEntries(program.clients.map((name) => [name, EC])),
        deletionProtection: false,
        ...optional,
    };
}

type Defined<T> = { [Key in keyof T]?: Exclude<T[Key], undefined> };

function dropUndefined<T extends object>(all: T): Defined<T> {
    // What is left are the same properties, none of them undefined.
    return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined)) as Defined<T>;
}

/** The component as a generated SDK declares it. */
class RemoteAccountMfa extends pulumi.ComponentResource {
    declare readonly certificates: pulumi.Output<unknown>;
    declare readonly ruleIds: pulumi.Output<unknown>;
    declare readonly otherRules: pulumi.Output<unknown>;

    constructor(name: string, args: AccountMfaArgs, options: pulumi.ComponentResourceOptions) {
        const inputs = { certificates: undefined, ruleIds: undefined, otherRules: undefined, ...args };
        super(TOKEN, name, inputs, options, true);
    }
}
