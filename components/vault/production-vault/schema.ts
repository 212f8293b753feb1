/** Defines the defaults and limits of ProductionVault's own arguments. `part-checks.ts` applies those of its parts. */
import { z } from "zod";
import { administratorSchema as declaredAdministrator } from "../../../provider/vault/initialization/administrators";
import { initializationSchema } from "../../../provider/vault/initialization/inputs";
import { countryField } from "../../pki/country";
import { isWithinDomain } from "../../kubernetes/api/names";
import { textField } from "../../shared/arguments/fields";
import { isGiven, knownEntries, refuseDuplicates, refuseIf, rule } from "../../shared/arguments/rules";
import { allowNoValue, schemaFor } from "../../shared/arguments/schema";
import { sharedFields } from "../vault-cluster/schema";
import { assertNotIssuable } from "../vault-pki/authority/reserved-names";
import { domainsField, listDomains, reservedNameField, subjectField } from "../vault-pki/schema";
import type {
    ProductionAdministratorArgs,
    ProductionClusterArgs,
    ProductionSettings,
    ProductionVaultArgs,
} from "./args";
import { listIssuerRoles, listServerNames } from "./parts";
import { quoteArgument } from "../../../provider/shared/text/naming";

const fileField = textField(
    /^(?!.*-----BEGIN)[^\p{Cc}]{1,200}$/u,
    `Give the name of a file in ${quoteArgument("folder")}, not its content.`,
);

const administratorSchema = schemaFor<ProductionAdministratorArgs>()
    .fields({ name: declaredAdministrator.shape.name, certificateFile: fileField })
    .check(
        refuseIf(
            (administrator) =>
                (["certificateFile", "certificatePem", "authorityPem"] as const).filter((key) =>
                    isGiven(administrator, key),
                ).length !== 1,
            "",
            `Give exactly one of ${quoteArgument("certificateFile")}, ${quoteArgument("certificatePem")} and ${quoteArgument("authorityPem")}.`,
        ),
    );

const fieldsSchema = schemaFor<ProductionVaultArgs>().fields({
    product: sharedFields.product,
    serverName: sharedFields.serverName,
    binary: sharedFields.binary,
    clients: sharedFields.clients,
    privateZoneId: sharedFields.privateZoneId,
    organization: subjectField,
    country: countryField,
    address: initializationSchema.shape.address,
    domains: domainsField,
    allowImpersonationOf: z.array(reservedNameField).default([]),
    administrators: z.array(administratorSchema),
    shareHolders: z.array(fileField),
    folder: textField(/^[^\p{Cc}]+$/u, 'Give the path of a folder, such as ".".'),
    deletionProtection: z.boolean().default(true),
    cluster: schemaFor<ProductionClusterArgs>().fields({ tags: allowNoValue(z.unknown()) }),
});

export const productionSchema: z.ZodType<Pick<ProductionSettings, "product">> = fieldsSchema.check(
    rule(({ administrators }, refuse) => {
        const names = knownEntries(administrators).map(
            ([index, { name }]) => [`administrators[${index}].name`, name.toLowerCase()] as const,
        );
        refuseDuplicates(refuse, names, "Give each administrator another name.");
    }),
    rule(({ shareHolders }, refuse) => {
        const files = knownEntries(shareHolders).map(
            ([index, file]) => [`shareHolders[${index}]`, file] as const,
        );
        refuseDuplicates(refuse, files, "Give each holder's own key.");
    }),
    refuseIf(
        (args) => !listServerNames(args).includes(args.serverName),
        "authority.server.dnsNames",
        `The list lacks ${quoteArgument("serverName")}, which nodes and clients verify. Add that name.`,
    ),
    rule((args) => {
        const limits = {
            domains: listDomains(args),
            allowBareDomains: args.issuer?.allowBareDomains ?? false,
        };
        for (const name of listServerNames(args)) assertNotIssuable(name, limits, args.allowImpersonationOf);
    }),
    // The parts would only see this in the signed certificate, after the visit to the offline machine.
    rule((args, refuse) => {
        const permitted = args.authority?.intermediate?.permittedDnsDomains ?? [];
        const outside = [...args.domains, ...listServerNames(args)].filter(
            (name) =>
                !permitted.some((domain) =>
                    isWithinDomain(domain.toLowerCase().replace(/^\./, ""), name.toLowerCase()),
                ),
        );
        if (permitted.length > 0 && outside.length > 0)
            refuse(
                "authority.intermediate.permittedDnsDomains",
                `The list does not cover ${outside.join(", ")}. It must cover ${quoteArgument("domains")} and the server's names: add them.`,
            );
    }),
    rule((args, refuse) => {
        const available = listIssuerRoles(args);
        for (const [label, { issuerRoles = available, roles = {} }] of knownEntries(args.access?.workloads))
            for (const role of issuerRoles) {
                const path = `access.workloads["${label}"]`;
                if (!available.includes(role))
                    refuse(
                        `${path}.issuerRoles`,
                        `The issuer has no role "${role}". Set ${quoteArgument("issuer.workloads.backup")}, or leave the role out.`,
                    );
                else if (isGiven(roles, role))
                    refuse(
                        `${path}.roles["${role}"]`,
                        `One of the issuer's roles has this name. Use another name, or set ${quoteArgument("issuerRoles")} without it.`,
                    );
            }
    }),
);
