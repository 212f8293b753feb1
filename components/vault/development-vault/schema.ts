/** Defines the defaults and limits of DevelopmentVault's arguments, from those of its cluster and its issuer. */
import { z } from "zod";
import { rule } from "../../shared/arguments/rules";
import { schemaFor } from "../../shared/arguments/schema";
import { listSharedRules, sharedFields } from "../vault-cluster/schema";
import { assertNotIssuable } from "../vault-pki/authority/reserved-names";
import { domainsField, listDomains, reservedNameField } from "../vault-pki/schema";
import type { DevelopmentVaultArgs } from "./args";

export function createDevelopmentSchema(name: string) {
    return schemaFor<DevelopmentVaultArgs>()
        .fields({
            ...sharedFields,
            domains: domainsField,
            allowImpersonationOf: z.array(reservedNameField).default([]),
            folder: z.string().default(".vault"),
        })
        .check(
            ...listSharedRules(name, "development"),
            rule((args) => {
                assertNotIssuable(
                    args.serverName,
                    { domains: listDomains(args), allowBareDomains: false },
                    args.allowImpersonationOf,
                );
            }),
        );
}
