/** A real server that starts during `pulumi up`, as a node does: once the cluster's secret has its TLS files. */
import { mkdirSync, writeFileSync } from "node:fs";
import { connect, type Server } from "node:net";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { findFreePorts } from "../../../../tools/services/shared/server";
import type { VaultProgram } from "../../../../tools/services/vault/programs";
import { startSingleNode, type RunningVault } from "../../../../tools/services/vault/single-node";
import { forwarder } from "../forwarder";

const filesSchema = z.object({ certificate: z.string(), privateKey: z.string(), authorities: z.string() });
export type TlsFiles = z.output<typeof filesSchema>;

export class LateNode {
    /** Called once the server runs. Returns the URL to which connections go: the server's own, or a proxy's. */
    public route: (server: RunningVault, files: TlsFiles) => Promise<string> = ({ url }) =>
        Promise.resolve(url);
    #started: Promise<{ readonly server: RunningVault; readonly balancer: Server }> | undefined;

    private constructor(
        private readonly program: VaultProgram,
        private readonly directory: string,
        private readonly port: number,
        private readonly extraConfig: string,
    ) {}

    /** Chooses the address. Connections to it are refused until the server has started. */
    static async reserve(program: VaultProgram, directory: string, extraConfig = ""): Promise<LateNode> {
        const [port = 0] = await findFreePorts(1);
        return new LateNode(program, directory, port, extraConfig);
    }

    get address(): string {
        return `https://127.0.0.1:${this.port}`;
    }

    /** Call it at the start of an inline program. The stand-in for AWS records no secret, so this reads the input. */
    watchProgram(): void {
        pulumi.runtime.registerStackTransformation(({ name, props }) => {
            if (name.endsWith("-tls-version") && !pulumi.runtime.isDryRun())
                pulumi.output(props.secretString).apply((text) => void (this.#started ??= this.#start(text)));
            return undefined;
        });
    }

    async #start(secret: unknown) {
        const files = filesSchema.parse(JSON.parse(String(secret)));
        const { program, directory, extraConfig } = this;
        const tls = { certificate: join(directory, "server.pem"), privateKey: join(directory, "key.pem") };
        mkdirSync(directory);
        writeFileSync(tls.certificate, files.certificate);
        writeFileSync(tls.privateKey, files.privateKey, { mode: 0o600 });
        const server = await startSingleNode({ program, directory, tls, extraConfig });
        const { port } = new URL(await this.route(server, files));
        const reach = () => connect(Number(port), "127.0.0.1");
        return { server, balancer: forwarder(reach).listen(this.port, "127.0.0.1") };
    }

    async end(): Promise<void> {
        const started = await this.#started;
        this.#started = undefined;
        await started?.server.end();
        started?.balancer.close();
    }
}
