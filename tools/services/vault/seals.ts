/** Renders the HCL `seal` blocks with which test Vault servers unseal automatically. */
import { randomBytes } from "node:crypto";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { RunningMoto } from "../aws/moto";
import { REGION } from "../aws/moto-calls";

/** Renders a static seal, creating its key file in `directory` if needed. Only OpenBao supports this seal. */
export function renderStaticSeal(directory: string): string {
    const file = join(directory, "seal.key");
    if (!existsSync(file)) writeFileSync(file, randomBytes(32), { mode: 0o600 });
    return `seal "static" {\n  current_key_id = "test"\n  current_key    = "file://${file}"\n}`;
}

/** Renders a seal that uses a KMS key in moto, the AWS mock. */
export function renderKmsSeal({ url }: Pick<RunningMoto, "url">, keyArn: string): string {
    return `seal "awskms" {\n  region = "${REGION}"\n  kms_key_id = "${keyArn}"\n  endpoint = "${url}"\n}`;
}
