/** What the plugin reads from an URN, and from a request to read a resource. */
import type { handleUnaryCall, ServerUnaryCall } from "@grpc/grpc-js";
import { describe, expect, it } from "@jest/globals";
import { ReadRequest, type ReadResponse } from "@pulumi/pulumi/proto/provider_pb";
import type { ResourceProvider } from "../../../../provider/engine/serve";
import { Struct } from "../../../../sdk/plugin/protocol";
import { createResourceHandlers, getTypeDeclaration, parseUrn } from "../../../../sdk/plugin/resources";

describe("an URN", () => {
    const rule = "portcullis:outscale:ApiAccessRule";
    it.each([
        ["a resource of the program", `urn:pulumi:dev::gates::${rule}::office`, "gates/dev office"],
        [
            "one of a component in a component",
            `urn:pulumi:dev::gates::my:own:Account$portcullis:index:AccountMfa$${rule}::account-rule`,
            "gates/dev account-rule",
        ],
        ["a name with colons", `urn:pulumi:dev::gates::${rule}::a::b:c`, "gates/dev a::b:c"],
        ["a name with a dollar sign", `urn:pulumi:dev::gates::${rule}::a$b`, "gates/dev a$b"],
        [
            "a name of other letters",
            `urn:pulumi:dev::gates::${rule}::bureau été 东`,
            "gates/dev bureau été 东",
        ],
        ["a name with line ends and slashes", `urn:pulumi:dev::gates::${rule}::a/b\nc`, "gates/dev a/b\nc"],
        [
            "a stack with dots and dashes",
            `urn:pulumi:dev.eu-west_2::my.gates::${rule}::x`,
            "my.gates/dev.eu-west_2 x",
        ],
        ["a stack with a colon", `urn:pulumi:a:b::gates::${rule}::x`, "gates/a:b x"],
    ])("of %s", (_what, urn, called) => {
        expect(parseUrn(urn)).toEqual({ token: "outscale:ApiAccessRule", label: called });
    });

    it("of another package's type has that type whole", () => {
        expect(parseUrn("urn:pulumi:dev::gates::tls:index/privateKey:PrivateKey::key").token).toBe(
            "tls:index/privateKey:PrivateKey",
        );
    });
});

describe("a type", () => {
    it("is known by its token", () => {
        expect(getTypeDeclaration("outscale:Ca").outputs).toContain("caId");
    });

    it.each(["outscale:Rule", "", "constructor", "tls:index/privateKey:PrivateKey"])(
        "is refused: %j",
        (token) => {
            expect(() => getTypeDeclaration(token)).toThrow(
                `This version of pulumi-portcullis has no resource "${token}".`,
            );
        },
    );
});

describe("a read", () => {
    const calls: Pick<ResourceProvider, "read" | "import"> = {
        read: (_id, props) => Promise.resolve({ id: `read ${JSON.stringify(props)}`, props: {} }),
        import: () => Promise.resolve({ id: "imported", props: {}, inputs: {} }),
    };
    // The casts are safe: the handler is unary, uses only the call's request, and calls only these two functions.
    const provider = calls as ResourceProvider;
    const read = createResourceHandlers(() =>
        Promise.resolve({ declaration: getTypeDeclaration("outscale:Ca"), provider, label: "" }),
    ).read as handleUnaryCall<ReadRequest, ReadResponse>;

    it.each([
        ["with a state reads that", { a: 1 }, { a: 2 }, 'read {"a":1}'],
        ["with only inputs, as from Pulumi 3.271, reads those", {}, { a: 2 }, 'read {"a":2}'],
        ["with neither imports", {}, {}, "imported"],
    ])("%s", async (_what, state, inputs, expected) => {
        const request = new ReadRequest()
            .setProperties(Struct.fromJavaScript(state))
            .setInputs(Struct.fromJavaScript(inputs));
        const answer = await new Promise((resolve) => {
            read({ request } as ServerUnaryCall<ReadRequest, ReadResponse>, (error, response) => {
                resolve(error ?? response?.getId());
            });
        });
        expect(answer).toBe(expected);
    });
});
