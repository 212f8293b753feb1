/** Tells each part of a ProductionVault where its user has given that part's arguments. */
import { describeArgs } from "../../shared/arguments/validate-args";
import { locate, type Folder } from "./folder";
import {
    spellArgument,
    withNaming,
    type Naming,
    type ProductionPart,
} from "../../../provider/shared/text/naming";

/** Runs work for one part, such as its constructor, whose messages then name what the user has written. */
export type AsPart = <T>(part: ProductionPart, work: () => T) => T;

export function createAsPart(vault: string, folder: Folder): AsPart {
    const { of: top } = describeArgs("ProductionVault");
    const sources = listSources(folder);
    return (part, work) =>
        withNaming({ vault, part, arguments: Object.keys(top[part]?.of ?? {}), sources }, work);
}

function listSources(folder: Folder): NonNullable<Naming["sources"]> {
    const { path, signed, trustedRoots, lists, administrators, successors, shareHolders = [] } = folder;
    return [
        ...Object.entries(signed).map(([tier, file]) => [`signed.${tier}`, file.path] as const),
        ["signed", signed.issuer.path],
        ["trustedRoots", trustedRoots.path],
        ["trustedRoots[0]", trustedRoots.path],
        ...Object.keys(lists).map((file) => [`revocation.lists["${file}"]`, locate(path, file)] as const),
        ...[...administrators, ...successors].flatMap((file, index) =>
            file === undefined ? [] : [[`administrators[${index}].certificatePem`, file.path] as const],
        ),
        ["pgpKeys", spellArgument("shareHolders")],
        ...shareHolders.map((file, index) => [`pgpKeys[${index}]`, file.path] as const),
    ];
}
