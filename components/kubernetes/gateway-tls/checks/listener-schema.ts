/** Defines the defaults and limits of a Gateway's listeners and routes. */
import { z } from "zod";
import { checkedText, textField } from "../../../shared/arguments/fields";
import { ifKnown, isGiven, refuseIf, rule } from "../../../shared/arguments/rules";
import { schemaFor } from "../../../shared/arguments/schema";
import { isObject } from "../../../shared/arguments/type-guards";
import { formatUnquoteHint } from "../../../shared/arguments/validate-args";
import { namespaceField } from "../../api/fields";
import { isDnsLabel, isSubdomain } from "../../api/names";
import type { CertificateRefArgs, ListenerArgs, ListenerTlsArgs, RouteArgs, RouteRuleArgs } from "../args";
import { MAX_PER_ROUTE } from "../routes";
import {
    allowedNamespacesField,
    findDuplicates,
    hostNamesField,
    findHostNameProblem,
    findPortProblem,
    limitCount,
    portField,
    secretNameField,
} from "./fields";
import { spellArgument } from "../../../../provider/shared/text/naming";

const certificateRefSchema = schemaFor<CertificateRefArgs>().fields({
    name: secretNameField,
    namespace: namespaceField,
    kind: checkedText((kind) =>
        kind === "Secret"
            ? undefined
            : `The kind is ${JSON.stringify(kind)}, but cert-manager only writes secrets. Remove it.`,
    ),
    group: checkedText((group) =>
        group === ""
            ? undefined
            : `The group is ${JSON.stringify(group)}, but secrets are in the core group, which is "". Remove it.`,
    ),
});

const tlsSchema = schemaFor<ListenerTlsArgs>()
    .fields({
        mode: checkedText((mode) => {
            if (mode === "Terminate") return undefined;
            return mode === "Passthrough"
                ? "With Passthrough, the Gateway uses no certificate. Remove it, or use another Gateway for this listener."
                : `Invalid mode ${JSON.stringify(mode)}. Use "Terminate", or remove it.`;
        }),
        certificateRefs: z.array(certificateRefSchema).check(
            rule(({ length }, refuse) => {
                const reason = `There are ${length} secrets, but GatewayTls supports exactly one. Use one secret, or remove this for the default.`;
                if (length !== 1) refuse("", reason);
            }),
        ),
    })
    .check(
        refuseIf(
            (tls) => tls.ownCertificate === true && !isGiven(tls, "certificateRefs"),
            "certificateRefs",
            `Required with ${spellArgument("ownCertificate")}. Set it to the secret with your certificate, such as [{ ${spellArgument("name")}: "bought" }].`,
        ),
    );

const listenerSchema = schemaFor<ListenerArgs>()
    .fields({
        hostname: checkedText((hostname) =>
            hostname === ""
                ? 'Missing hostname: the certificate needs one. Use the name that clients ask for, such as "shop.example.org".'
                : findHostNameProblem(hostname),
        ),
        port: portField.default(443),
        protocol: z.string().default("HTTPS"),
        tls: tlsSchema,
        allowedRoutes: allowedNamespacesField.default("Same"),
    })
    .check(
        // As a field, an invalid name would stop the rules about certificates and routes, which all read it.
        refuseIf(
            ({ name }) => !isSubdomain(name),
            "name",
            'Invalid listener name. Use lower-case letters, digits and hyphens, such as "https".',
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
        rule((listeners, refuse) => {
            const bindings = listeners
                .filter((listener) => ifKnown(listener, "hostname") !== undefined)
                .map(({ port, hostname }) => `${port} for "${hostname}"`);
            for (const binding of findDuplicates(bindings))
                refuse(
                    "",
                    `Two listeners use port ${binding}, and only one of them would serve. Remove one.`,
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

const PATH_PATTERN = /^\/[A-Za-z0-9/\-._~!$&'()*+,;=:@%]*$/;
const FORBIDDEN_PATH_PARTS = /\/\/|\/\.{1,2}(\/|$)|%2f/i;

const ruleSchema = schemaFor<RouteRuleArgs>().fields({
    port: portField,
    service: textField(
        isDnsLabel,
        "Invalid service name. Use only its name: the service must be in the route's namespace.",
    ),
    // It has no default here, because a TLSRoute must not have one.
    pathPrefix: checkedText((path) =>
        PATH_PATTERN.test(path) && !FORBIDDEN_PATH_PARTS.test(path)
            ? undefined
            : `Invalid path ${JSON.stringify(path.slice(0, 255))}. Begin with "/", without "//", "." and "..", such as "/api".`,
    ),
});

export const routeSchema = schemaFor<RouteArgs>().fields({
    namespace: namespaceField,
    hostnames: hostNamesField.check(limitCount(MAX_PER_ROUTE, "route", "Create a second route.")),
    rules: z.array(ruleSchema).check(
        rule((rules, refuse) => {
            if (rules.length < 1 || rules.length > MAX_PER_ROUTE)
                refuse("", `There are ${rules.length} rules. Use 1 to ${MAX_PER_ROUTE}.`);
            for (const path of findDuplicates(rules.map(({ pathPrefix = "/" }) => pathPrefix)))
                refuse("", `Two rules are for "${path}", and only one of them would serve. Remove one.`);
        }),
    ),
});
