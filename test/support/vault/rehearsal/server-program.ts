/** The operator keeps the makers' archive of the server in S3, from where the nodes download it. */
import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { quoteForShell } from "../../../../tools/pulumi/launchers";
import type { Ground } from "./ground";
import { block } from "./manual";
import type { Release } from "./release";

export type Guide = "try-vault" | "vault";

/** As the guides name it. */
const GUIDE_BUCKET = "example-artifacts";

export async function createArtifactBucket({ workstation }: Ground, bucket = GUIDE_BUCKET): Promise<void> {
    await workstation.run(`aws s3 mb s3://${bucket}`);
}

/** Follows step 2 of a guide, for the selected stack. */
export async function setServerProgram(
    { workstation }: Ground,
    server: Release,
    { guide = "vault", bucket = GUIDE_BUCKET }: { guide?: Guide; bucket?: string } = {},
): Promise<void> {
    await workstation.run(packArchive(server));
    await workstation.run(
        block(`start/${guide}`, "2. Upload the server binary").replaceAll(GUIDE_BUCKET, bucket),
    );
    if (existsSync(join(workstation.project, "kubernetes.ts"))) {
        const image = `${server.product === "vault" ? "hashicorp/vault" : "openbao/openbao"}:${server.version}`;
        workstation.write(
            "kubernetes.ts",
            workstation.read("kubernetes.ts").replace(/(?<="docker\.io\/)[^"]+/, image),
        );
    }
    if (server.sealPlugin === undefined) return;
    const url = `s3://${bucket}/openbao-plugin-kms-aws`;
    await workstation.run(`aws s3 cp ${quoteForShell(server.sealPlugin.path)} ${url}
        pulumi config set --path binary.sealPlugin.url ${url}
        pulumi config set --path binary.sealPlugin.sha256 ${server.sealPlugin.sha256}`);
}

/** Commands that stand in for the download: they pack the program under its makers' file name and format. */
export function packArchive({ product, version, command }: Release): string {
    const [format, pack] =
        product === "vault"
            ? ["zip", `python3 -m zipfile -c "$ARCHIVE" ${quoteForShell(command)}`]
            : [
                  "tar.gz",
                  `tar -chf - -C ${quoteForShell(dirname(command))} ${basename(command)} | gzip -1 > "$ARCHIVE"`,
              ];
    return `ARCHIVE=${product}_${version}_linux_amd64.${format}
        ${pack}
        SHA256=$(sha256sum "$ARCHIVE" | cut -d " " -f 1)`;
}
