/** Parses the outputs that an AccountMfa component saved in its last finished deployment (docs/adr/0022). */
import { z } from "zod";
import type { Evidence } from "../binding/evidence";
import { declaredRuleSchema } from "../plan/declared-rule";
import { recordedRuleSchema } from "../rule/recorded-rule";
import { pemSchema, protectionFields } from "../schemas";
import { storedCertificates } from "../stored-certificates";
import { listedCertificateSchema } from "../../pki/clients/history";

/** The state of the ApiAccessProof, the deployment's last access check. `restores` lists the deleted default rules. */
const lastDeploymentSchema = z.object({
    accountId: z.string().optional(),
    rules: z.array(declaredRuleSchema),
    protect: protectionFields.protect,
    restores: z.array(z.array(recordedRuleSchema)).transform((lists) => lists.flat()),
    clientCertificates: protectionFields.clientCertificates,
});

const savedOutputsSchema = z
    .object({
        /** The certificates of the accepted CAs. The first CA is the one that issues client certificates. */
        authorityPems: z.array(pemSchema),
        caIds: z.array(z.string()).catch([]),
        ruleIds: z.record(z.string(), z.string()).catch({}),
        /** Describes each rule on the account that the component does not declare. */
        otherRules: z.array(z.string()).catch([]),
        /** Null if it was never recorded. */
        validCertificates: z.array(listedCertificateSchema).nullable().catch(null),
        lastDeployment: z.record(z.string(), z.unknown()).catch({}),
    })
    .transform((outputs) => ({
        ...outputs,
        lastDeployment:
            lastDeploymentSchema.safeParse(storedCertificates.unpack(outputs.lastDeployment)).data ??
            assumeLastDeployment(outputs.authorityPems),
    }));
export type SavedOutputs = z.output<typeof savedOutputsSchema>;

/** If the state has lost every record of the rules, any certificate of the saved CAs may be in use. */
function assumeLastDeployment(authorityPems: string[]): z.output<typeof lastDeploymentSchema> {
    const rules = [{ name: "certificate", authorityPems, cns: [], ipRanges: [] }];
    return { rules, protect: [], restores: [], clientCertificates: [] };
}

/** Returns undefined if no deployment of the component has finished. */
export function parseSavedOutputs(outputs: unknown): SavedOutputs | undefined {
    return savedOutputsSchema.safeParse(outputs).data;
}

/** Returns the ids that show which account the component was deployed to. */
export function getAccountEvidence({ caIds, ruleIds, lastDeployment }: SavedOutputs): Evidence {
    const objectIds = [...caIds, ...Object.values(ruleIds)];
    return { accountId: lastDeployment.accountId, objectIds, keys: [], authorityPems: [] };
}

/** Finds the certificate of a CA by its generation (version number). The names of its rules end in that number. */
export function findGenerationPem(outputs: SavedOutputs, generation: string): string | undefined {
    const byAddress = outputs.lastDeployment.rules.filter(({ authorityPems }) => authorityPems.length === 0);
    const names = Object.keys(outputs.ruleIds).filter((key) => !byAddress.some(({ name }) => name === key));
    const numbers = new Set(names.flatMap((name) => /-(\d+)$/.exec(name)?.[1] ?? []));
    if (numbers.size !== outputs.authorityPems.length) return undefined;
    const newestFirst = [...numbers].sort((a, b) => Number(b) - Number(a));
    return outputs.authorityPems[newestFirst.indexOf(generation)];
}
