/** Defines the defaults and limits of a Gateway's listeners and routes. */
import { z } from "zod";
import { textField } from "../../../shared/arguments/fields";
import { ifKnown, isGiven, knownEntries, refuseIf, rule } from "../../../shared/arguments/rules";
import { schemaFor } from "../../../shared/arguments/schema";
import { isObject } from "../../../shared/arguments/type-guards";
import { formatUnquoteHint } from "../../../shared/arguments/validate-args";
import { namespaceField } from "../../api/fields";
import { isDnsLabel } from "../../api/names";
import type { ListenerArgs, RouteArgs, RouteRuleArgs } from "../args";
import { isManaged } from "../listeners";
import {
    allowedNamespacesField,
    findDuplicates,
    findHostNameProblem,
    findPortProblem,
    portField,
} from "./fields";
import { spellArgument } from "../../../../provider/shared/text/naming";

const WEB_PROTOCOLS = ["HTTP", "HTTPS", "TLS"];

/** The API server validates listeners. These rules are for what it accepts, or sees only after the certificates have changed. */
const listenerSchema = schemaFor<ListenerArgs>()
    .fields({
        hostname: z.string(),
        port: portField,
        protocol: z.string().default("HTTPS"),
        allowedRoutes: allowedNamespacesField.default("Same"),
    })
    .check(
        rule((listener, refuse) => {
            const { protocol } = listener;
            if (WEB_PROTOCOLS.includes(protocol)) return;
            if (WEB_PROTOCOLS.includes(protocol.toUpperCase()))
                refuse("protocol", `Use "${protocol.toUpperCase()}".`);
            else if (!isGiven(listener, "port")) refuse("port", `${protocol} has no default port. Set one.`);
        }),
        rule((listener, refuse) => {
            if (!isManaged(listener) || listener.hostname === undefined) return;
            const problem = findHostNameProblem(listener.hostname);
            if (problem !== undefined) refuse("hostname", problem);
        }),
        rule((listener, refuse) => {
            const references = isManaged(listener) ? listener.tls?.certificateRefs : undefined;
            if (references?.length === 0)
                refuse(
                    "tls.certificateRefs",
                    "The list is empty. Add a secret, or remove it for the default.",
                );
            for (const [index, { group = "", kind = "Secret" }] of knownEntries(references))
                if (group !== "" || kind !== "Secret")
                    refuse(
                        `tls.certificateRefs[${index}]`,
                        `cert-manager only writes secrets. Remove its kind and group, or set ${spellArgument("ownCertificate")}.`,
                    );
        }),
        refuseIf(
            ({ tls = {} }) =>
                tls.ownCertificate === true &&
                !isGiven(tls, "certificateRefs") &&
                !isGiven(tls, "options") &&
                tls.mode !== "Passthrough",
            "tls.certificateRefs",
            `Required with ${spellArgument("ownCertificate")}. Set it to the secret with your certificate, such as [{ ${spellArgument("name")}: "bought" }].`,
        ),
    );

export const listenersSchema = z
    .array(listenerSchema)
    .min(1, "The list is empty. Add at least one listener.")
    .check(
        rule((listeners, refuse) => {
            for (const name of findDuplicates(
                listeners.flatMap((listener) => ifKnown(listener, "name") ?? []),
            ))
                refuse(
                    "",
                    `Two listeners are named "${name}", so routes cannot tell them apart. Use a different name for each.`,
                );
        }),
    );

/** A value of another type would silently disable the redirect. */
export const redirectField = z.unknown().check(
    rule((redirect, refuse) => {
        if (isObject(redirect)) {
            for (const [key, port] of Object.entries(redirect)) {
                if ((port ?? undefined) === undefined) continue;
                const problem = ["port", "httpsPort"].includes(key)
                    ? findPortProblem(port)
                    : `Unknown argument. Use port or ${spellArgument("httpsPort")}.`;
                if (problem !== undefined) refuse(key, problem);
            }
        } else if (typeof redirect !== "boolean") {
            const reason = `Invalid value ${JSON.stringify(redirect)}. Use true, false or { ${spellArgument("port")}: 8080 }${formatUnquoteHint(redirect)}.`;
            refuse("", reason);
        }
    }),
);

const ruleSchema = schemaFor<RouteRuleArgs>().fields({
    port: portField,
    service: textField(
        isDnsLabel,
        "Invalid service name. Use only its name: the service must be in the route's namespace.",
    ),
});

export const routeSchema = schemaFor<RouteArgs>().fields({
    namespace: namespaceField,
    rules: z.array(ruleSchema).check(
        rule((rules, refuse) => {
            if (rules.length === 0) refuse("", "The list is empty. Add at least one rule.");
            for (const path of findDuplicates(rules.map(({ pathPrefix = "/" }) => pathPrefix)))
                refuse("", `Two rules are for "${path}", and only one of them would serve. Remove one.`);
        }),
    ),
});
