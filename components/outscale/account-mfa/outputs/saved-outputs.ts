/** Reads and writes AccountMfa's saved outputs, which describe its last finished deployment (docs/adr/0022). */
import * as pulumi from "@pulumi/pulumi";
import type { ApiAccessProof } from "../../../../provider/outscale/classes/api-access-proof";
import { canRunProviders } from "../../../../provider/engine/classes/engine";
import { upgradeSavedOutputs } from "../../../../provider/outscale/upgrade-state";
import { valueIfKnown } from "../../../shared/arguments/plain-values";
import type { ReadChildren } from "../../../shared/state/find-deployment";
import { readLastOutputs } from "../../../shared/state/read-state";
import { isObject } from "../../../shared/arguments/type-guards";
import type { Client } from "../clients";
import type { RawSavedOutputs, Setup } from "../setup";

/**
 * The properties that are saved from the final proof. The final proof is the ApiAccessProof resource that checks, at
 * the end of a deployment, that the account is still accessible. `restores` holds the deleted rules that it re-creates
 * on destroy.
 */
const SAVED_PROPERTIES = ["accountId", "rules", "protect", "certificates", "restores", "clientCertificates"];

/** Placeholder arguments for the final proof: Pulumi only exposes the outputs that a resource's arguments name. */
export const SAVED_PROPERTY_ARGS: object = Object.fromEntries(
    SAVED_PROPERTIES.map((name) => [name, undefined]),
);

/**
 * Returns the saved outputs. Returns undefined if no deployment of the component has finished (every finished
 * deployment saves `authorityPems`), or if the program runs under Pulumi's test mocks.
 */
export async function readSavedOutputs(
    component: pulumi.ComponentResource,
    readChildren: ReadChildren,
): Promise<RawSavedOutputs | undefined> {
    const outputs = canRunProviders() ? await readLastOutputs(component) : undefined;
    return outputs?.authorityPems === undefined
        ? undefined
        : upgradeSavedOutputs(outputs, await readChildren());
}

/**
 * Adds `lastDeployment` to the component's outputs. If the final proof did not pass, as can happen with
 * `--continue-on-error`, returns the previous outputs instead.
 */
export async function buildOutputsToSave(
    outputs: pulumi.Inputs,
    { authorities, clients, savedOutputs }: Setup,
    finalProof: ApiAccessProof,
): Promise<pulumi.Inputs> {
    const proofProperties = Object.fromEntries(
        SAVED_PROPERTIES.map((name): [string, unknown] => [name, Reflect.get(finalProof, name)]),
    );
    const operator = findOperatorName(finalProof, clients);
    // Depend on `provenAt`, so that the value is unknown in a preview in which the proof will run again.
    const whenProven = pulumi.all([finalProof.provenAt, { ...proofProperties, operator }]);
    const lastDeployment = pulumi.secret(whenProven.apply(([, values]) => values));
    const previousOutputs = await savedOutputs;
    // These values are missing if the proof failed, or if a refresh skipped resources that do not exist yet.
    const required = [
        finalProof.provenAt,
        ...(authorities.issuer ? [authorities.issuer.certificatePem] : []),
    ];
    const isComplete = !(await Promise.all(required.map(valueIfKnown))).includes(undefined);
    // A preview saves nothing and a test with mocks has no state, so neither needs the previous outputs.
    if (isComplete || pulumi.runtime.isDryRun() || !canRunProviders()) return { ...outputs, lastDeployment };
    if (previousOutputs === undefined) return {};
    return { ...previousOutputs, lastDeployment: pulumi.secret(previousOutputs.lastDeployment) };
}

/**
 * Returns the name of the operator, if there is one. The operator is the client whose certificate Pulumi presents. That
 * certificate is the first of the final proof's `clientCertificates`.
 */
function findOperatorName(finalProof: ApiAccessProof, clients: readonly Client[]) {
    const presentedCertificates: unknown = Reflect.get(finalProof, "clientCertificates");
    const pems = clients.map(({ certificatePem }) => certificatePem);
    return pulumi.all([presentedCertificates, pems]).apply(([certificates, clientPems]) => {
        const first: unknown = Array.isArray(certificates) ? certificates[0] : undefined;
        const pem = isObject(first) ? String(first.certificatePem).trim() : undefined;
        return clients[clientPems.findIndex((clientPem: unknown) => String(clientPem).trim() === pem)]?.name;
    });
}

/** Returns the name of the client whose certificate Pulumi presented in the last finished deployment, if any. */
export function findLastOperator(savedOutputs: RawSavedOutputs | undefined): unknown {
    return isObject(savedOutputs?.lastDeployment) ? savedOutputs.lastDeployment.operator : undefined;
}
