/** Loads the parts of Pulumi's SDK that a mocked update needs, and that the SDK's types leave out. */
import type * as resourceProto from "@pulumi/pulumi/proto/resource_pb";
import { loadFromSdk } from "../../provider/engine/classes/load-from-sdk";

// The casts are safe: every supported version of the SDK has these exports.

/** Runs the work with its own copy of the SDK's settings, as an inline program of the Automation API does. */
export const { withLocalStorage } = loadFromSdk("./runtime/state") as {
    withLocalStorage: <T>(work: () => T) => T;
};

/** The SDK's own copy of google-protobuf's class. */
export const { Struct } = loadFromSdk("google-protobuf/google/protobuf/struct_pb") as {
    Struct: {
        fromJavaScript: (value: object) => ReturnType<resourceProto.RegisterResourceRequest["getObject"]>;
    };
};

/** The SDK's own messages, which have every field that its version reads. */
export const messages = loadFromSdk("./proto/resource_pb") as typeof resourceProto;
