/** What tests of snapshots run on: a real server over TLS and a bucket on moto, each behind a proxy. */
import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
    findMoto,
    startMoto,
    type RunningMoto,
    type StartMotoOptions,
} from "../../../../tools/services/aws/moto";
import { createKey, createReplicatedKey, CREDENTIALS } from "../../../../tools/services/aws/moto-calls";
import { findOpenBao, type VaultProgram } from "../../../../tools/services/vault/programs";
import { startSingleNode, type RunningVault } from "../../../../tools/services/vault/single-node";
import { callVaultApi, initialiseVault } from "../../../../tools/services/vault/vault-calls";
import { renderKmsSeal } from "../../../../tools/services/vault/seals";
import { bodyOf, InterceptingProxy, type Interceptor } from "../proxy";
import { createBucket, objectKeys, uploadsIn } from "./s3-calls";
import { prepareRole, type AppRole } from "./snapshot-role";
import {
    createOpensslAuthority,
    type IssuedKeyPair,
    type OpensslAuthority,
} from "../../../../tools/services/pki/openssl-authority";

export interface SnapshotGround {
    readonly directory: string;
    readonly program: VaultProgram;
    readonly authority: OpensslAuthority;
    readonly certificate: IssuedKeyPair;
    readonly caFile: string;
    readonly bao: RunningVault;
    readonly rootToken: string;
    readonly role: AppRole;
    /** Stands before the server. */
    readonly gate: InterceptingProxy;
    readonly moto: RunningMoto;
    /** Stands before the bucket. */
    readonly s3: InterceptingProxy;
    readonly bucket: string;
    readonly kmsKeyId: string;
    /** The key of the seal, with `kms`. */
    readonly sealKeyArn: string | undefined;
    /** The settings of a program that saves, as its environment. */
    readonly environment: Readonly<Record<string, string>>;
    /** Keys of every object in the bucket. */
    readonly keys: () => Promise<readonly string[]>;
    /** Uploads that are under way. */
    readonly uploads: () => Promise<number>;
    readonly close: () => Promise<void>;
}

/** The real programs, running; or why a machine has them not. */
export async function snapshotGround(
    options: Pick<StartMotoOptions, "checksResourceArns"> & {
        /** Whether the server seals itself by a key of AWS KMS; by one in a file unless given. */
        readonly kms?: boolean;
        /** Seals the server by a multi-region key with a replica there. Requires `checksResourceArns`. */
        readonly replicaRegion?: string;
        /** Default: OpenBao. */
        readonly program?: VaultProgram;
        /** Further top-level HCL of the server. */
        readonly extraConfig?: string;
    } = {},
): Promise<SnapshotGround | { readonly missing: string }> {
    const program = options.program ?? (await findOpenBao());
    if ("missing" in program) return program;
    const found = await findMoto();
    if ("missing" in found) return found;
    const directory = mkdtempSync(join(tmpdir(), "portcullis-snapshot-"));
    const authority = createOpensslAuthority(join(directory, "tls"));
    const certificate = authority.server();
    const caFile = join(directory, "ca.pem");
    writeFileSync(caFile, authority.certificatePem);
    const moto = await startMoto(found, options);
    const keys =
        options.replicaRegion === undefined
            ? undefined
            : await createReplicatedKey(moto.url, options.replicaRegion);
    const sealKeyArn = keys?.primary ?? (options.kms === true ? await createKey(moto.url) : undefined);
    const bao = await startSingleNode({
        program,
        directory: join(directory, "bao"),
        tls: certificate,
        extraConfig: options.extraConfig ?? "",
        ...(sealKeyArn !== undefined && {
            seal: renderKmsSeal(moto, sealKeyArn),
            environment: { ...CREDENTIALS, AWS_EC2_METADATA_DISABLED: "true" },
        }),
    });
    const { token: rootToken } = await initialiseVault(bao.url);
    const role = await prepareRole(directory, bao.url, rootToken);
    const gate = await new InterceptingProxy(bao.url, { tls: certificate }).open();
    const s3 = await new InterceptingProxy(moto.url).open();
    const bucket = `snapshots-${randomBytes(4).toString("hex")}`;
    const kmsKeyId = await createKey(moto.url);
    await createBucket(moto.url, bucket);
    return {
        directory,
        program,
        authority,
        certificate,
        caFile,
        bao,
        rootToken,
        role,
        gate,
        moto,
        s3,
        bucket,
        kmsKeyId,
        sealKeyArn,
        environment: {
            ...CREDENTIALS,
            VAULT_ADDR: gate.url,
            VAULT_CACERT: caFile,
            PORTCULLIS_SNAPSHOT_ROLE_ID_FILE: role.roleIdFile,
            PORTCULLIS_SNAPSHOT_SECRET_ID_FILE: role.secretIdFile,
            PORTCULLIS_SNAPSHOT_BUCKET: bucket,
            PORTCULLIS_SNAPSHOT_PREFIX: "vault/",
            PORTCULLIS_SNAPSHOT_CLUSTER: "main",
            PORTCULLIS_SNAPSHOT_KMS_KEY_ID: kmsKeyId,
            PORTCULLIS_SNAPSHOT_S3_ENDPOINT: s3.url,
        },
        keys: () => objectKeys(moto.url, bucket),
        uploads: () => uploadsIn(moto.url, bucket),
        close: async () => {
            await gate.close();
            await s3.close();
            await bao.end("SIGKILL");
            await moto.end("SIGKILL");
            rmSync(directory, { recursive: true, force: true });
        },
    };
}

/** Writes so much that an archive has several parts: data that does not compress. */
export async function fill(url: string, token: string, mebibytes: number): Promise<void> {
    await callVaultApi(url, "PUT", "sys/mounts/bulk", {
        token,
        body: { type: "kv", options: { version: "1" } },
    });
    for (let index = 0; index < mebibytes * 2; index += 1) {
        const value = randomBytes(512 * 1024).toString("base64");
        await callVaultApi(url, "PUT", `bulk/${index}`, { token, body: { value } });
    }
}

/** Changes what the server gives as a snapshot, and nothing else. */
export function asSnapshot(change: (bytes: Buffer) => Buffer): Interceptor {
    return (incoming) => {
        if (incoming.url !== "/v1/sys/storage/raft/snapshot") return undefined;
        return (answer, outgoing) => {
            void bodyOf(answer).then((bytes) => {
                outgoing.writeHead(200, { "content-type": "application/gzip" }).end(change(bytes));
            });
        };
    };
}
