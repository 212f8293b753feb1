/** Lists the paths of a component's arguments, for tests that must account for each of them. */
import type { ValueSpec } from "../../../../../components/shared/arguments/description";
import { ARGUMENTS } from "../../../../../generated/component-arguments";
import { quorumPolicy } from "../../../../../provider/cloudhsm/quorum-policy";
import { initializationSchema } from "../../../../../provider/vault/initialization/inputs";

/** @param paths separated by spaces. `a.{b,c}` stands for `a.b a.c`. */
export function expandPaths(paths: string): string[] {
    return (paths.match(/\S+/g) ?? []).flatMap((path) => {
        const [group, choices = ""] = /\{(.*?)\}/.exec(path) ?? [];
        return group === undefined
            ? path
            : choices.split(",").flatMap((choice) => expandPaths(path.replace(group, choice)));
    });
}

export function listArgumentPaths(kind: string): string[] {
    const specs = ARGUMENTS[kind];
    const { shape } = kind === "QuorumPolicy" ? quorumPolicy.schema : initializationSchema;
    return (specs ? listPaths({ of: specs }) : Object.keys(shape)).sort();
}

function listPaths({ of, each }: ValueSpec, path = ""): string[] {
    if (of === undefined) return each?.of === undefined ? [path.slice(1)] : listPaths(each, `${path}.*`);
    return Object.entries(of).flatMap(([name, spec]) => listPaths(spec, `${path}.${name}`));
}
