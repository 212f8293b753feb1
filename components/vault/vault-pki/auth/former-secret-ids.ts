/** Ends an AppRole's secret id before last when it gets a new one, and records those that still sign in. */
import * as pulumi from "@pulumi/pulumi";
import type * as Vault from "@pulumi/vault";
import { invalidInput } from "../../../../provider/shared/errors";
import { nameProperty } from "../../../../provider/shared/text/naming";
import { formatDestroyCommand, readGeneration, type SecretIds } from "../../../../provider/vault/secret-ids";
import { valueIfKnown } from "../../../shared/arguments/plain-values";
import { ResourceChain } from "../../../shared/pulumi/chain";
import { inform } from "../../../shared/pulumi/warn";
import { findOutputs } from "../../../shared/state/find-deployment";
import { toError } from "../../ownership/claims";
import type { AppRoleProperty } from "../schema";
import type { PkiContext } from "../context";
import { loadVault } from "../vault";

interface SecretIdPlan {
    readonly property: AppRoleProperty;
    /** The secret id's resource name, without the component's. */
    readonly suffix: string;
    readonly role: Vault.approle.AuthBackendRole;
    /** The role's API path. */
    readonly path: string;
    /** The secret id's inputs. A change of one replaces it. */
    readonly fields: Readonly<Record<string, string | number>>;
}

/** The component's secret ids before this run's writes. */
interface Survey extends SecretIds {
    readonly namespace: string;
    /** The accessor of the newest, which may be gone. */
    readonly last: string | undefined;
    /** Whether the arguments or the state show that this run creates a secret id. */
    readonly isRenewed: boolean;
    /** The accessors that Pulumi has destroyed since the last renewal, whose resources stay in the state. */
    readonly ended: readonly string[];
    /** Why Vault's list could not be read. `ids` is then what was recorded. */
    readonly failure: Error | undefined;
    /** The metadata of the secret id that signed in last. Undefined if none ever has. */
    readonly lastSignIn: Readonly<Record<string, string>> | Error | undefined;
}

/**
 * Destroys the older secret ids before `declare` creates a new one, so that no failure leaves two former ones.
 * `record` is for the component's outputs. It is undefined until Vault's list has been read once.
 */
export function declareSecretId(
    context: PkiContext,
    plan: SecretIdPlan,
    declare: (ended: Promise<pulumi.Resource[]>) => Vault.approle.AuthBackendRoleSecretId,
): { secretId: Vault.approle.AuthBackendRoleSecretId; record: Promise<SecretIds | undefined> } {
    const { name, parent, guard, lastUpdate } = context;
    const { property, suffix, role, path } = plan;
    const startAfter = (first: pulumi.Resource) => new ResourceChain(parent, first);
    const destroy = (accessors: readonly string[], chain: ResourceChain): pulumi.Resource[] =>
        accessors.map((accessor) => {
            const args = {
                path: `${path}/secret-id-accessor/destroy`,
                dataJson: JSON.stringify({ secret_id_accessor: accessor }),
                disableRead: true,
                disableDelete: true,
            };
            return chain.create(loadVault().generic.Endpoint, `${name}-${suffix}-ended-${accessor}`, args);
        });
    const surveyed = guard(() => surveySecretIds(plan, context));
    const before = surveyed.then((survey) =>
        guard(() =>
            destroy(survey.isRenewed ? selectOlder(property, survey) : survey.ended, startAfter(role)),
        ),
    );
    const secretId = declare(before);
    const record = before.then(async () => {
        const [survey, newest, roleId] = await Promise.all([
            surveyed,
            valueIfKnown(secretId.wrappingAccessor),
            valueIfKnown(role.roleId),
        ]);
        const { last, isRenewed, failure } = survey;
        // Nothing announces `pulumi up --replace`. Its preview has a known role, and an unknown accessor.
        const isReplaced = !isRenewed && roleId !== undefined && newest !== last;
        const isNew = isRenewed || isReplaced;
        const end = (accessors: readonly string[], chain: ResourceChain): Promise<void> => {
            destroy(accessors, chain);
            return chain.waitForAll();
        };
        const older = await guard(async () => {
            try {
                return isNew ? selectOlder(property, survey) : [];
            } catch (refusal) {
                // Without a preview, the secret id exists already, but nobody has it. Its expiry is looked up first.
                if (newest !== undefined) await end([newest], context.chain);
                throw refusal;
            }
        });
        if (isReplaced) await end(older, startAfter(secretId));
        const former = survey.ids.filter(({ accessor }) => accessor !== newest && !older.includes(accessor));
        for (const { accessor } of isNew ? former : [])
            inform(
                `${name}: ${nameProperty(property)}: The AppRole gets a new secret id${older.length > 0 ? ", which ends all before the last" : ""}. Once its clients have it, end this former one: ${formatDestroyCommand(survey, accessor)}`,
                parent,
            );
        if (failure !== undefined && (await lastUpdate).secretIds?.[property] === undefined) return undefined;
        return {
            path,
            ids: [
                ...former,
                ...(newest === undefined
                    ? []
                    : [{ accessor: newest, generation: readGeneration(plan.fields.metadata) }]),
            ],
        };
    });
    return { secretId, record };
}

/** @throws PortcullisError `InvalidInput` if a client may have no other secret id than one of those to destroy */
function selectOlder(property: string, survey: Survey): readonly string[] {
    const { ids, last, failure, lastSignIn } = survey;
    // A stack that takes an AppRole over cannot tell which came last.
    if (last === undefined) return [];
    if (failure !== undefined && !pulumi.runtime.isDryRun())
        throw invalidInput(
            property,
            `The former secret ids cannot be listed (${failure.message}), so the AppRole gets no new one.`,
            `Make sure that Vault is reachable, and that the provider's token may list ${survey.path}/secret-id.`,
        );
    if (failure !== undefined || ids.length < 2) return [];
    const older = ids.filter(({ accessor }) => accessor !== last);
    const doubt = findDoubt(
        property,
        ids.find(({ accessor }) => accessor === last),
        older,
        lastSignIn,
    );
    if (doubt === undefined) return older.map(({ accessor }) => accessor);
    const commands = ids.map(
        ({ accessor }) =>
            `\n    ${accessor === last ? "newest" : "former"}: ${formatDestroyCommand(survey, accessor)}`,
    );
    throw invalidInput(
        property,
        `A new secret id would end a former one that clients may still need: ${doubt}.`,
        `Destroy all but the one that they have, and repeat the command:${commands.join("")}`,
    );
}

/** Returns why the clients may not have the newest secret id. A wrapping token that expired unused leaves no trace. */
function findDoubt(
    property: string,
    newest: SecretIds["ids"][number] | undefined,
    older: SecretIds["ids"],
    lastSignIn: Survey["lastSignIn"],
): string | undefined {
    if (newest === undefined) return "the newest is gone";
    if (lastSignIn instanceof Error)
        return "the provider's token may not update identity/lookup/entity, which shows the last sign-in";
    // A drill signs in to a restored server only.
    if (lastSignIn === undefined && property !== "drill") return undefined;
    const isDistinct = older.every(
        ({ generation }) => generation !== undefined && generation !== newest.generation,
    );
    return isDistinct && lastSignIn?.generation === newest.generation
        ? undefined
        : "Vault shows no sign-in with the newest";
}

async function surveySecretIds(
    { property, suffix, role, path, fields }: SecretIdPlan,
    { lookups, lastUpdate, namespace, readChildren }: PkiContext,
): Promise<Survey> {
    const [roleId, children, { approles, secretIds }] = await Promise.all([
        valueIfKnown(role.roleId),
        readChildren(),
        lastUpdate,
    ]);
    const stored = findOutputs(children, suffix);
    const previous = approles?.[property];
    const storedAccessor = stored?.wrappingAccessor;
    const newest = typeof storedAccessor === "string" ? storedAccessor : previous?.secretIdAccessor;
    // A role that was replaced has another id, and one whose auth method has moved has the same.
    const isSameRole = roleId === undefined || roleId === (previous?.roleId ?? roleId);
    const recorded = isSameRole ? secretIds?.[property]?.ids : undefined;
    const own = [...new Set([...(recorded ?? []).map(({ accessor }) => accessor), newest ?? []].flat())];
    const listed = await lookups.list(`${path}/secret-id`).catch(toError);
    // What others add is theirs. Without a record, nothing tells those from the component's own.
    const accessors = listed instanceof Error ? own : listed.filter((id) => !recorded || own.includes(id));
    const mounts = [stored?.backend, fields.backend].map(String);
    const lastSignIn =
        accessors.length > 1
            ? await lookups.readLastSignIn(mounts, previous?.roleId ?? roleId ?? "").catch(toError)
            : undefined;
    const prefix = `${suffix}-ended-`;
    return {
        namespace: await namespace.path,
        path,
        ids: accessors.toSorted().map((accessor) => {
            const known = recorded?.find((id) => id.accessor === accessor);
            const end = accessor === previous?.secretIdAccessor ? previous.secretIdEnd : known?.end;
            const generation = accessor === newest ? readGeneration(stored?.metadata) : known?.generation;
            return { accessor, ...(typeof end === "string" && { end }), ...(generation && { generation }) };
        }),
        last: isSameRole ? newest : undefined,
        isRenewed:
            !isSameRole || Object.entries(fields).some(([key, value]) => (stored?.[key] ?? 0) !== value),
        ended: children.flatMap((child) =>
            child.suffix.startsWith(prefix) ? child.suffix.slice(prefix.length) : [],
        ),
        failure: listed instanceof Error ? listed : undefined,
        lastSignIn,
    };
}
