/** Finds arguments of ProductionVault's parts that a program gives in the wrong place, where they would be ignored. */
import type { CheckFailure } from "../../../provider/engine/resource";
import { isObject } from "../../shared/arguments/type-guards";
import { describeArgs } from "../../shared/arguments/validate-args";
import { PRODUCTION_PARTS, quoteArgument } from "../../../provider/shared/text/naming";

const PARTS = Object.keys(PRODUCTION_PARTS);

const FOR_DEVELOPMENT = "Leave it out. To try things out, use DevelopmentVault.";
const FROM_FILES = `Put root-ca.pem, intermediate-ca.pem and vault.pem into ${quoteArgument("folder")}.`;
const FROM_SERVER_NAME = `It follows from ${quoteArgument("serverName")}. For a tunnel, set the top-level ${quoteArgument("address")}.`;

/** What the component sets itself, other than from a top-level argument of the same name. */
const DERIVED: Readonly<Record<string, string>> = {
    "authority.mode": FOR_DEVELOPMENT,
    "authority.signed": FROM_FILES,
    "authority.trustedRoots": `Put the roots into trusted-roots.pem in ${quoteArgument("folder")}.`,
    "authority.revocation.lists": `Put the CRLs into ${quoteArgument("folder")}, as *.crl.`,
    "cluster.mode": FOR_DEVELOPMENT,
    "cluster.tls": FROM_FILES,
    "cluster.upgrades.address": `Set the top-level ${quoteArgument("address")}.`,
    "initialization.caCertificatePem": "It has the roots in root-ca.pem and trusted-roots.pem. Leave it out.",
    "initialization.nodes": `Set ${quoteArgument("cluster.nodes")}.`,
    "initialization.autopilot": `Set ${quoteArgument("cluster.autopilot")}.`,
    "initialization.pgpKeys": `Name the keys' files in ${quoteArgument("shareHolders")}.`,
    "initialization.node": `It follows from the roots and ${quoteArgument("authority.server.dnsNames")}. Leave it out.`,
    "initialization.development": FOR_DEVELOPMENT,
    "issuer.address": FROM_SERVER_NAME,
    "issuer.signed": `Put issuer.pem into ${quoteArgument("folder")}.`,
    "access.address": FROM_SERVER_NAME,
};

/** @param args not validated yet */
export function findMisplaced(args: unknown): readonly CheckFailure[] {
    const { of: top } = describeArgs("ProductionVault");
    const known = [
        ...Object.keys(top),
        ...PARTS.flatMap((part) => Object.keys(top[part]?.of ?? {}).map((key) => `${part}.${key}`)),
    ];
    const given = ["", ...PARTS].flatMap((path) => listGiven(args, path));
    const nested = ["authority.revocation", "cluster.upgrades"]
        .flatMap((path) => listGiven(args, path))
        .filter((path) => path in DERIVED);
    return [...given.filter((path) => !known.includes(path)), ...nested].flatMap((property) => {
        const isNamesake = (path: string): boolean => path.split(".").at(-1) === property.split(".").at(-1);
        const places = known
            .filter(isNamesake)
            .map((path) => `${path.includes(".") ? "" : "the top-level "}${quoteArgument(path)}`);
        const [, remedy] =
            Object.entries(DERIVED).find(([path]) =>
                places.length > 0 ? path === property : path.endsWith(property) && isNamesake(path),
            ) ?? [];
        if (remedy !== undefined)
            return { property, reason: `ProductionVault sets this argument itself. ${remedy}` };
        return places.length === 0
            ? []
            : { property, reason: `The argument does not belong here. Set ${places.join(" or ")}.` };
    });
}

/** Lists the paths of the properties that are set in the object at `path`. */
function listGiven(args: unknown, path: string): readonly string[] {
    const keys = path === "" ? [] : path.split(".");
    const value = keys.reduce((parent, key) => (isObject(parent) ? parent[key] : undefined), args);
    return Object.entries(isObject(value) ? value : {})
        .filter(([, part]) => part !== undefined && part !== null)
        .map(([key]) => [...keys, key].join("."));
}
