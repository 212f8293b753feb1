/**
 * Detects that a new password for a KMS custom key store never reached KMS. If the update fails, the AWS provider saves
 * the password in the state anyway. KMS never reports passwords, so neither a refresh nor another update would notice
 * the difference and send the password again.
 */
import type { CustomKeyStore } from "@pulumi/aws/kms/customKeyStore";
import * as pulumi from "@pulumi/pulumi";
import type { CheckFailure } from "../../../provider/engine/resource";
import type { ComponentContext } from "../../shared/children/context";
import { findOutputs, type DeployedChild } from "../../shared/state/find-deployment";

const SUFFIX = "sent-password";

/** Records the key store's password. Pulumi only updates this resource after the key store's update succeeded. */
export class SentPassword extends pulumi.ComponentResource {
    constructor({ name, parent, protection }: Omit<ComponentContext, "tags">, keyStore: CustomKeyStore) {
        const opts = { parent, ...protection, dependsOn: keyStore };
        super("portcullis:index:SentPassword", `${name}-${SUFFIX}`, {}, opts);
        this.registerOutputs({ keyStorePassword: pulumi.secret(keyStore.keyStorePassword) });
    }
}

/** Returns a failure if `password` is in the key store's state, but is not the password that KMS last accepted. */
export function findUnsentPassword(
    password: string | undefined,
    children: readonly Pick<DeployedChild, "suffix" | "outputs">[],
): readonly CheckFailure[] {
    const inState = findOutputs(children, "key-store")?.keyStorePassword;
    const accepted = findOutputs(children, SUFFIX)?.keyStorePassword;
    if (password === undefined || inState !== password) return [];
    if (typeof accepted !== "string" || accepted === password) return [];
    const reason =
        "The update that should have given this password to KMS did not finish, and Pulumi would not send it again. Disconnect the key store, deploy with the former password (or any other), and then deploy with the new password again.";
    return [{ property: "customKeyStore.password", reason }];
}
