/** Deploys a program on mocks, and checks that refused updates send nothing to the providers. */
import { afterAll, beforeAll, expect, jest } from "@jest/globals";
import { deploy, type Program } from "../../../../sdk/testing/deploy";
import type { OwnMocks } from "../../../../sdk/testing/options";

/** Hides the tables and warnings of deployments. Call it at the top of a test file. */
export function useSilentConsole(): void {
    beforeAll(() => {
        for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockReturnValue();
    });
    afterAll(() => {
        jest.restoreAllMocks();
    });
}

export async function deployWatched(first: Program, mocks: OwnMocks = {}) {
    const stack = await deploy(first, { mocks });

    /** Returns the names of the resources that are created or changed; the list grows during the update. */
    const startUpdate = (program: Program, overrides: OwnMocks = {}) => {
        const changed: string[] = [];
        const newResource: OwnMocks["newResource"] = ({ custom, name }) => {
            if (custom === true) changed.push(name);
            return undefined;
        };
        return { changed, done: stack.update(program, { mocks: { ...mocks, ...overrides, newResource } }) };
    };

    return {
        stack,
        listNames: () => stack.resources.map(({ name }) => name),
        /** Returns the names of the resources that were created or changed. */
        async update(program: Program): Promise<readonly string[]> {
            const { changed, done } = startUpdate(program);
            await done;
            return changed;
        },
        async expectRefusal(program: Program, reason: string | RegExp, overrides?: OwnMocks): Promise<void> {
            const { changed, done } = startUpdate(program, overrides);
            await expect(done).rejects.toThrow(reason);
            expect(changed).toEqual([]);
        },
    };
}

export type WatchedStack = Awaited<ReturnType<typeof deployWatched>>;
