/** Answers the Vault provider's look-ups under `deploy`, and runs the transforms that mocks leave out. */
import assert from "node:assert/strict";
import { jest } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import type { OwnMocks } from "../../../sdk/testing/options";
import { settled } from "../shared/components/children";
import { simulate } from "../shared/ordinary/simulate";

/** Data by path, and the group of each alias by `alias <name>`. */
export type VaultContents = Readonly<Record<string, Record<string, unknown> | "denied">>;

/** `asked` collects the paths that are looked up, and `changed` the names of created and updated resources in Vault. */
export function scriptVault(given: VaultContents): { mocks: OwnMocks; asked: string[]; changed: string[] } {
    const contents: VaultContents = { "sys/auth": {}, "sys/mounts": {}, ...given };
    const [asked, changed]: [string[], string[]] = [[], []];
    const mocks: OwnMocks = {
        newResource({ type, name }) {
            if (type.startsWith("vault:")) changed.push(name);
            return undefined;
        },
        call({ token, inputs }) {
            const lookup = /^vault:.*:(getSecret|getSecretsList|getGroup)$/.exec(token)?.[1];
            if (lookup === undefined) return undefined;
            const { aliasName = "", path = `alias ${aliasName}` } = inputs as Record<
                string,
                string | undefined
            >;
            asked.push(path);
            const data = Object.entries(contents).find(([at]) => at.toLowerCase() === path)?.[1];
            if (data === "denied" && token.startsWith("vault:kv/"))
                throw new Error("Code: 403. permission denied");
            if (lookup === "getSecretsList") {
                const below = Object.keys(contents).filter((at) => at.startsWith(`${path}/`));
                return { names: below.map((at) => at.slice(path.length + 1)) };
            }
            // The provider's other functions report a denied read like a missing object.
            if (typeof data !== "object")
                throw new Error(`no ${lookup === "getGroup" ? "Identity Group" : "secret"} found`);
            return lookup === "getGroup" ? data : { dataJson: JSON.stringify(data) };
        },
    };
    return { mocks, asked, changed };
}

/** Once `declare` has run as a program, `options` has what the transforms give each child, by its name. */
export function collectTransformed(declareComponent: (opts: pulumi.ComponentResourceOptions) => void) {
    const options: Record<string, unknown> = {};
    const declare = async (): Promise<void> => {
        const children: pulumi.ResourceTransformationArgs[] = [];
        const takeTransforms: pulumi.ResourceTransformation = (child) => {
            children.push(child);
            return { props: child.props, opts: { ...child.opts, transforms: [] } };
        };
        const engine = jest.spyOn(pulumi.runtime, "getEngine").mockReturnValue({} as never);
        declareComponent({ transformations: [takeTransforms] });
        engine.mockRestore();
        for (const { name, type, resource, opts } of children)
            for (const transform of opts.transforms ?? []) {
                await settled(resource.urn);
                options[name] = (await transform({ name, type, custom: true, props: {}, opts: {} }))?.opts;
            }
    };
    return { declare, options };
}

/** Deploys a program, and again as if the first update had ended before it stored a role. Returns the refusal. */
export async function resumeWithRole(
    program: () => void,
    child: string,
    name: string,
    role: object,
): Promise<string | undefined> {
    const { state } = await simulate(new Map(), program);
    const stored = new Map([...state].filter(([, resource]) => resource.name !== child));
    assert.equal(stored.size, state.size - 1);
    const functions = {
        "vault:kv/getSecretsList:getSecretsList": { names: [name] },
        "vault:generic/getSecret:getSecret": { dataJson: JSON.stringify(role) },
    };
    return (await simulate(stored, program, { functions })).refusal;
}
