/** Scripts the lookups of other providers for `deploy`, and records what they are asked to change. */
import { afterEach, beforeEach, jest } from "@jest/globals";
import type * as pulumi from "@pulumi/pulumi";
import type { OwnMocks } from "../../../../sdk/testing/options";

type Properties = Record<string, unknown>;
/** The answers by the function's short name, such as "getSubnet". An error is thrown. */
export type Lookups = Readonly<
    Record<string, Properties | Error | ((inputs: Properties) => Properties | Error)>
>;

/** Returns options for `deploy` or `update`. `changed` collects the names of created and updated resources. */
export function scriptProviders(lookups: Lookups = {}): { mocks: OwnMocks; changed: string[] } {
    const changed: string[] = [];
    const mocks: OwnMocks = {
        newResource({ name, custom }) {
            if (custom === true) changed.push(name);
            return undefined;
        },
        call({ token, inputs }) {
            const entry = lookups[token.slice(token.lastIndexOf(":") + 1)];
            const answer = typeof entry === "function" ? entry(inputs as Properties) : entry;
            if (answer instanceof Error) throw answer;
            return answer;
        },
    };
    return { mocks, changed };
}

/** Returns a component's options that collect those of its children. */
export function recordOptions() {
    const children: pulumi.ResourceTransformationArgs[] = [];
    const opts: pulumi.ComponentResourceOptions = { transformations: [(child) => void children.push(child)] };
    const findOptions = (name: string): pulumi.CustomResourceOptions | undefined =>
        children.find((child) => child.name === name)?.opts;
    const listWith = (option: keyof pulumi.CustomResourceOptions): string[] =>
        children
            .filter((child) => Boolean((child.opts as pulumi.CustomResourceOptions)[option]))
            .map(({ name }) => name);
    const listDependencies = (name: string): string[] => {
        const dependencies: unknown[] = [findOptions(name)?.dependsOn].flat();
        return children.filter(({ resource }) => dependencies.includes(resource)).map((child) => child.name);
    };
    return { opts, findOptions, listWith, listDependencies };
}

/** Keeps the components' notes and warnings out of the output, and restores all spies after each test. */
export function useQuietConsole(): void {
    beforeEach(() => {
        for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockReturnValue();
    });
    afterEach(() => {
        jest.restoreAllMocks();
    });
}
