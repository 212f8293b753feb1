/** A gate's constructor cannot forget the check, the wait for it, or the record. */
import { expect, test } from "@jest/globals";
import { RolePolicyAttachment } from "@pulumi/aws/iam/rolePolicyAttachment";
import { setTimeout as sleep } from "node:timers/promises";
import { GateComponent } from "../../../../../components/shared/gate-component";
import { deploy } from "../../../../../sdk/testing";

interface Steps {
    readonly input?: Promise<unknown>;
    readonly records?: boolean;
}

class Example extends GateComponent {
    constructor({ input, records = true }: Steps) {
        super({ type: "portcullis:index:Example", services: {} }, "example");
        if (input !== undefined)
            void this.startAccessCheck(this.createChildContext(), {
                args: {},
                inputs: { input },
                listSettings: () => () => [],
                describe: () => ({ gates: [], expiries: [] }),
                readDeployed: ({ recorded = [] }) => recorded,
                described: [],
            });
        const grant = new RolePolicyAttachment(
            "example-grant",
            { role: "a", policyArn: "b" },
            { parent: this },
        );
        if (records) this.recordAccess({ after: [grant] });
        this.registerOutputs({});
    }
}

test("a grant waits for the check, although none of its inputs does", async () => {
    const events: string[] = [];
    const newResource = ({ name }: { name: string }) => void events.push(name);
    await deploy(() => new Example({ input: sleep(500).then(() => events.push("checked")) }).urn, {
        mocks: { newResource },
    });
    expect(events.filter((name) => /checked|grant/.test(name))).toEqual(["checked", "example-grant"]);
});

test.each<[string, Steps]>([
    ["startAccessCheck", {}],
    ["recordAccess", { input: Promise.resolve(), records: false }],
])("leaving out %s throws", async (method, steps) => {
    await expect(deploy(() => new Example(steps))).rejects.toThrow(method);
});
