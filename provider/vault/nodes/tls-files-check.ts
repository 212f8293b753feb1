/** Implements the TlsFilesCheck resource, which validates the TLS files of Vault nodes before any node starts. */
import { storeInputs } from "../../shared/stored-inputs";
import { checkInputs } from "../../engine/inputs";
import type { ResourceType } from "../../engine/resource";
import { type TlsFiles, tlsFilesSchema, validateTlsFiles } from "./tls-files";

/**
 * Creates nothing. The check is a resource, rather than code in the Pulumi program, for two reasons. Only the provider
 * can see TLS files that the same deployment creates. Also, an error thrown in the program's `Output.apply` would leave
 * dependent resources waiting.
 */
export const tlsFilesCheck: ResourceType<TlsFiles, TlsFiles, undefined> = {
    token: "vault:TlsFilesCheck",
    schema: tlsFilesSchema,
    check: (inputs, now) => checkInputs(tlsFilesSchema, inputs, (planned) => validateTlsFiles(planned, now)),
    ...storeInputs<TlsFiles>("tls-files", tlsFilesSchema.keyof().options),
};
