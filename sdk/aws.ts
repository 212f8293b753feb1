/** Exports `pulumi-portcullis/aws`: temporary AWS credentials, SSH key rotation and SSH certificates. */
export {
    FederatedCredentials,
    type FederatedRole,
} from "../components/aws/federated-credentials/federated-credentials";
export type * from "../components/aws/federated-credentials/args";
export {
    CliProfile,
    type AdfsSignInArgs,
    type CliProfileArgs,
    type OidcSignInArgs,
    type OktaSignInArgs,
    type SamlSignInArgs,
    type SignInArgs,
} from "../provider/aws/classes/cli-profile";
export { SshKeyRotation } from "../components/ssh/ssh-key-rotation/ssh-key-rotation";
export type * from "../components/ssh/ssh-key-rotation/args";
export { SshCertificates, type VaultSigning } from "../components/ssh/ssh-certificates/ssh-certificates";
export type { SshCertificatesArgs, SshVaultArgs } from "../components/ssh/ssh-certificates/args";
export type { SshWorkerTag } from "../components/ssh/worker-tag";
