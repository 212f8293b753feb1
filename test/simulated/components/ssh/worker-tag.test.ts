/** Which machines a component without `workerTag` selects: as a new stack, and after any earlier deployment. */
import { afterEach, describe, expect, test } from "@jest/globals";
import type * as pulumi from "@pulumi/pulumi";
import { recordComponentLogs } from "../../../support/shared/components/logs";
import { SshCertificates, SshKeyRotation } from "../../../../sdk/aws";
import { deploy } from "../../../../sdk/testing";
import { simulate, type RunOptions, type State } from "../../../support/shared/ordinary/simulate";
import { useSilentConsole } from "../aws/watched-stack";

useSilentConsole();
afterEach(() => {
    delete process.env.PORTCULLIS_WITHOUT_STATE;
});

const vpc = { subnetIds: ["subnet-0a"], securityGroupIds: ["sg-0a"] };
type Declare = (args?: object, name?: string, opts?: pulumi.ComponentResourceOptions) => object;
const certificates: Declare = (args, name = "ssh", opts) =>
    new SshCertificates(name, { authorities: ["2026"], principals: ["ec2-user"], vpc, ...args }, opts);
const keys: Declare = (args, name = "ssh", opts) =>
    new SshKeyRotation(name, { user: "ec2-user", vpc, ...args }, opts);

const keep = (state: State, pattern: RegExp): State =>
    new Map([...state].filter(([, { name }]) => pattern.test(name)));

/** Lists the values of the tag that the function's rights and its invocation name. */
function listValues(state: State): readonly unknown[] {
    const text = JSON.stringify(
        [...keep(state, /-(workers-policy|settled)-/).values()].map(({ inputs }) => inputs),
    );
    return [
        ...new Set(
            Array.from(text.matchAll(/(?:resourceTag\/\w+|"value)\\":\\"([^\\]+)/g), ([, value]) => value),
        ),
    ];
}

describe.each([
    ["TrustSSHCertificates", certificates],
    ["RotateSSHKeys", keys],
])("%s", (key, declare) => {
    const run = (state: State, args?: object, options?: RunOptions) =>
        simulate(state, () => void declare(args), options);
    const deployWith = async (value: string) => (await run(new Map(), { workerTag: { key, value } })).state;

    test("names the project and the stack, and is an output", async () => {
        for (const stack of ["staging", "prod"]) {
            const program = () => ({ tag: Reflect.get(declare(), "workerTag") as unknown });
            const { outputs, resources } = await deploy(program, { project: "shop", stack });
            expect(outputs.tag).toEqual({ key, value: `shop/${stack}` });
            const policy = resources.find(({ name }) => name.includes("-workers-policy-"))?.inputs.policy;
            expect(policy).toContain(`/${key}":"shop/${stack}"`);
        }
    });

    test.each(["True", "web"])("stays %s once it is deployed, also under a new name", async (value) => {
        const state = await deployWith(value);
        expect(await run(state)).toMatchObject({ refusal: undefined, steps: [] });
        const renamed = await simulate(state, () => void declare({}, "new", { aliases: [{ name: "ssh" }] }));
        expect([renamed.refusal, listValues(renamed.state)]).toEqual([undefined, [value]]);
    });

    test.each([/^ssh(-instances)?$/, /^ssh(-attempt)?$/])(
        "stays if a first update left only %s",
        async (left) => {
            expect(listValues((await run(keep(await deployWith("True"), left))).state)).toEqual(["True"]);
        },
    );

    test("goes back to the default after an unfinished change", async () => {
        const [old, next] = [await deployWith("True"), await deployWith("web")];
        const { refusal, state } = await run(new Map([...keep(next, /-settled-/), ...old]));
        expect([refusal, listValues(state)]).toEqual([undefined, ["True"]]);
    });

    test("must be given if the state cannot be read", async () => {
        const state = await deployWith("True");
        const unreadable = { functions: { "pulumi:pulumi:readStackResourceOutputs": {} } };
        expect((await run(state, {}, unreadable)).refusal).toContain("cannot be read");
        process.env.PORTCULLIS_WITHOUT_STATE = "1";
        expect((await run(state, {}, unreadable)).refusal).toContain("Set `workerTag`");
        expect((await run(state, { workerTag: { key, value: "True" } }, unreadable)).refusal).toBeUndefined();
    });

    test("changes with a confirmation, which gives the new tag its own resources", async () => {
        const [state, workerTag] = [await deployWith("True"), { key: "Ssh", value: "shop/prod" }];
        const { refusal = "" } = await run(state, { workerTag });
        const allowLockout = /allowLockout:\s+"(.+?)"/.exec(refusal)?.[1];
        const { steps } = await run(state, { workerTag, allowLockout });
        const ofRollouts = steps.filter(({ resource }) => resource.name.includes("-settled-"));
        expect(ofRollouts.map(({ operation }) => operation)).toEqual(["create", "delete"]);
    });

    test("is warned of once if no machine has it", async () => {
        const messages = recordComponentLogs();
        const count = () =>
            messages.filter((text) => text.includes(`No machine has the tag ${key}=a/b`)).length;
        const result = JSON.stringify({ unusedTag: { key, value: "a/b" } });
        const options: RunOptions = {
            outputs: ({ type }) => (type.endsWith(":Invocation") ? { result } : {}),
        };
        await run(new Map());
        expect(count()).toBe(0);
        await run((await run(new Map(), {}, options)).state, {}, options);
        expect(count()).toBe(1);
    });
});
