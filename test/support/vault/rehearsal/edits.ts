/** The changes that the manual asks for in the example's index.ts. A unit test tries each, because a rehearsal is slow. */

export type Edit = readonly [from: string, to: string];

const addAfter = (anchor: string, text: string): Edit => [anchor, `${anchor} ${text},`];

export const EDITS = {
    useHashiCorpVault: addAfter('new ProductionVault("example-vault", {', 'product: "vault"'),
    replaceServerKey: addAfter("authority: {", "server: { generation: 2 }"),
    replaceIntermediateKey: addAfter("authority: {", "intermediate: { generation: 2 }"),
    replaceIssuerKey: addAfter("issuer: {", "generation: 2"),
    replaceHolder: ["carol.asc", "dave.asc"],
    adoptLists: addAfter("revocation: {", "adopt: true"),
    adoptCluster: addToCluster("adopt: true"),
} satisfies Record<string, Edit>;

export const CLIENT_RANGE = "10.0.0.0/16";

export function setClients(cidrs: readonly string[]): Edit {
    return [`clients: { cidrs: ["${CLIENT_RANGE}"] }`, `clients: ${JSON.stringify({ cidrs })}`];
}

export function addToCluster(argument: string): Edit {
    return addAfter("cluster: {", argument);
}

export function revertEdit([from, to]: Edit): Edit {
    return [to, from];
}
