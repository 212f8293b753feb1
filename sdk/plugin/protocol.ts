/** Loads the copies of gRPC and protobuf that Pulumi's SDK uses. */
import type * as Grpc from "@grpc/grpc-js";
import type * as AnyMessages from "google-protobuf/google/protobuf/any_pb";
import type * as EmptyMessages from "google-protobuf/google/protobuf/empty_pb";
import type * as StructMessages from "google-protobuf/google/protobuf/struct_pb";
import { loadFromSdk } from "../../provider/engine/classes/load-from-sdk";

// `require` returns `any`, so cast each module to its declared types.
export const grpc = loadFromSdk("@grpc/grpc-js") as typeof Grpc;
export const { Any } = loadFromSdk("google-protobuf/google/protobuf/any_pb") as typeof AnyMessages;
export const { Empty } = loadFromSdk("google-protobuf/google/protobuf/empty_pb") as typeof EmptyMessages;
export const { Struct } = loadFromSdk("google-protobuf/google/protobuf/struct_pb") as typeof StructMessages;
