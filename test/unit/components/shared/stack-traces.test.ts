/** Children are declared without stack traces, and the program's own errors keep theirs. */
import { expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { withoutStackTraces } from "../../../../components/shared/pulumi/stack-traces";

/** Returns the view of a package with one resource class, whose constructor only does the work. */
function createView(work: () => void): () => unknown {
    function Role(): void {
        work();
    }
    Object.setPrototypeOf(Role.prototype, pulumi.CustomResource.prototype);
    // The cast is safe: a view has the shape of its original.
    const view = withoutStackTraces<unknown>({ iam: { Role } }) as { iam: { Role: new () => unknown } };
    return () => new view.iam.Role();
}

test("a trace has no frames within the constructor, and has them again afterwards", () => {
    let trace: string | undefined;
    const declare = createView(() => (trace = new Error("within").stack));
    expect(declare()).toBeInstanceOf(pulumi.CustomResource);
    expect(trace).toBe("Error: within");
    expect(new Error("after").stack).toContain("stack-traces.test");
});

test("an error of a transformation still shows where it was thrown", () => {
    const declare = createView(function transformBadly() {
        throw new TypeError("no tags");
    });
    expect(declare).toThrow(expect.objectContaining({ stack: expect.stringContaining("transformBadly") }));
});
