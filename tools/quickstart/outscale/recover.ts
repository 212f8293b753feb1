/**
 * Demonstrates recovery from an OUTSCALE lock-out: deletes the access rules that admit client certificates, then
 * restores them from a backup IP address that needs no certificate.
 */
import type { OutscaleApi } from "../../../provider/outscale/api/client";
import type { Progress } from "../../progress";
import { parseClientCertificates, isAdmitted, createAccountClient } from "./account";
import { DEPLOYED_PROGRAM } from "./keep-folder";
import { runPulumiProgram } from "../program";
import { print } from "../steps";
import { BACKUP_ADDRESS, type Deployment } from "./deployment";

export async function recover(deployment: Deployment, progress: Progress): Promise<void> {
    const { stack, connection } = deployment;
    const certificates = [...parseClientCertificates(await stack.outputs()).values()];
    if (certificates.length === 0)
        throw new Error("The stack has no certificates in its outputs. First run: npm run quickstart up");
    // Create a new client each time, because a restarted emulator has a new TLS CA.
    const createKeyOnlyClient = (): OutscaleApi => createAccountClient(connection);
    const findAdmittedClient = async (): Promise<OutscaleApi | undefined> => {
        for (const certificate of certificates) {
            const client = createKeyOnlyClient().withOnlyCertificate(certificate);
            if (await isAdmitted(client)) return client;
        }
        return undefined;
    };

    print("Somebody deletes the rules that admit certificates, by hand.");
    await deleteCertificateRules(findAdmittedClient);
    print("Each client, with key and certificate:    refused");

    progress.step(`moving to the backup address, ${BACKUP_ADDRESS}`);
    // The restarted emulator treats every call as coming from this address, until the next restart.
    await deployment.restart(BACKUP_ADDRESS);
    progress.done(`moved to the backup address, ${BACKUP_ADDRESS}`);
    if (!(await isAdmitted(createKeyOnlyClient())))
        throw new Error(`The account has no rule that admits ${BACKUP_ADDRESS}, so it cannot be recovered.`);
    print("Backup address, with the key alone:       accepted");

    progress.step("pulumi up --refresh, with the last deployed program");
    await stack.up({ refresh: true, program: () => Promise.resolve(runPulumiProgram(DEPLOYED_PROGRAM)) });
    progress.done("pulumi up --refresh, with the last deployed program");

    await deployment.restart();
    if ((await findAdmittedClient()) === undefined) {
        throw new Error(
            "The last deployed program admits no client. To start again: npm run quickstart -- --keep",
        );
    }
    print("Original address, key and certificate:    accepted");
}

/** Deletes rules that admit certificates, until every client is locked out. */
async function deleteCertificateRules(
    findAdmittedClient: () => Promise<OutscaleApi | undefined>,
): Promise<void> {
    for (let client = await findAdmittedClient(); client !== undefined; client = await findAdmittedClient()) {
        const { ApiAccessRules: rules } = await client.call("ReadApiAccessRules", {});
        const rule = rules.find(({ CaIds }) => CaIds.length > 0);
        if (rule === undefined) throw new Error("No certificate is required, so there is no lock-out.");
        await client.call("DeleteApiAccessRule", { ApiAccessRuleId: rule.ApiAccessRuleId });
    }
}
