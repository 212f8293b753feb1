/** A component whose optional package is missing says how to install it. */
import { expect, test } from "@jest/globals";
import { loadOptionalPeer } from "../../../../components/shared/pulumi/optional-peer";

test("a module that cannot be loaded is refused with the component, the command and the alternative", () => {
    const options = { path: "missing", otherwise: "Or give `tls`." };
    expect(() => loadOptionalPeer("@pulumi/tls", "Example", options)).toThrow(
        /Example requires .*npm install .*@pulumi\/tls@5\. Or give `tls`/s,
    );
});
