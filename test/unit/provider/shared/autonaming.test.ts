/** Which values of `pulumi:autonaming` make the engine delete a resource first. Source: pkg/resource/autonaming. */
import { expect, test } from "@jest/globals";
import { findAutonamingExemption } from "../../../../provider/shared/autonaming";

const [POLICY, RULE] = ["aws:iam/rolePolicy:RolePolicy", "pulumi-nodejs:dynamic/outscale:ApiAccessRule"];
const [verbatim, usual] = [{ mode: "verbatim" }, { mode: "default" }];
const find = (setting: object, type = POLICY) => findAutonamingExemption(JSON.stringify(setting), type);
const named = (end: string) => ({ pattern: `$\{name}-$\{${end}}` });

test.each<object>([
    verbatim,
    { mode: "disabled" },
    named("stack"),
    named("hex"),
    { providers: { aws: verbatim } },
    { ...verbatim, providers: { aws: {}, vault: usual } },
    { ...verbatim, providers: { aws: { resources: { "aws:s3/bucket:Bucket": usual } } } },
    { providers: { aws: { ...usual, resources: { [POLICY]: named("project") } } } },
])("%j deletes first", (setting) => {
    expect(find(setting)).toBe(`providers: { aws: { resources: { "${POLICY}": { mode: default } } } }`);
});

test.each<object>([
    {},
    usual,
    ...["hex(4)", "alphanum(6)", "string(3)", "num(12)", "uuid"].map(named),
    { providers: { vault: verbatim } },
    { ...verbatim, providers: { aws: usual } },
    { ...verbatim, providers: { aws: named("hex(4)") } },
    { ...verbatim, providers: { aws: { resources: { [POLICY]: usual } } } },
])("%j creates first", (setting) => {
    expect(find(setting)).toBeUndefined();
});

test("this package's types are exempt together, unless one has a rule of its own", () => {
    expect(find(verbatim, RULE)).toBe("providers: { pulumi-nodejs: { mode: default } }");
    expect(find(verbatim, "portcullis:outscale:Ca")).toBe("providers: { portcullis: { mode: default } }");
    const own = { providers: { "pulumi-nodejs": { resources: { [RULE]: verbatim } } } };
    expect(find(own, RULE)).toContain(`resources: { "${RULE}"`);
});
