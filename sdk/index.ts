/** Exports `pulumi-portcullis`: the AccountMfa component, the Provider, and the OUTSCALE and PKI resources. */
import * as outscale from "./outscale";
import * as pki from "./pki";

export {
    AccountMfa,
    type AccessKeyOutput,
    type ClientOutput,
} from "../components/outscale/account-mfa/account-mfa";
export type { ValidClientCertificate } from "../components/outscale/account-mfa/outputs/valid-certificates";
export type * from "../components/outscale/account-mfa/args";
export { Provider, type ProviderArgs } from "../provider/engine/classes/provider";
export { outscale, pki };
