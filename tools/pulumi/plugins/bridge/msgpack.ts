/** Defines Terraform's values, and encodes and decodes them in MessagePack, as its plugin protocol requires. */
import {
    decode as decodeMessagePack,
    encode as encodeMessagePack,
    ExtData,
    type ExtensionCodecType,
} from "@msgpack/msgpack";

/** Terraform's "known after apply" placeholder. MessagePack encodes it as an extension type. */
export const NOT_KNOWN = Symbol("not known");

export type Value = null | boolean | number | string | typeof NOT_KNOWN | readonly Value[] | Attributes;

export interface Attributes {
    readonly [name: string]: Value;
}

export function isList(value: Value | undefined): value is readonly Value[] {
    return Array.isArray(value);
}

export function isObject(value: Value | undefined): value is Attributes {
    return typeof value === "object" && value !== null && !isList(value);
}

/** Terraform uses extensions only for unknown values: type 0, or another with what it knows about the value. */
const extensionCodec: ExtensionCodecType<undefined> = {
    tryToEncode: (value) => (value === NOT_KNOWN ? new ExtData(0, Uint8Array.of(0)) : null),
    decode: () => NOT_KNOWN,
};

export function encode(value: Value): Buffer {
    return Buffer.from(encodeMessagePack(value, { extensionCodec }));
}

/** Decodes a value. An empty buffer is null. */
export function decode(bytes: Uint8Array): Value {
    // The cast is safe: Terraform writes no binary data, and every extension becomes NOT_KNOWN.
    return bytes.length === 0 ? null : (decodeMessagePack(bytes, { extensionCodec }) as Value);
}
