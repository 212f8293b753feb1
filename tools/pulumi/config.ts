/** Sets the configuration of a Pulumi stack for tests and quickstarts. */

/** Configuration values by their full key, for example `portcullis:region`. */
export type StackConfig = Readonly<Record<string, string | { readonly secret: string }>>;

/** Sets the values without putting secrets on a command line. `runCli` runs a Pulumi command on the stack. */
export async function setConfig(
    config: StackConfig,
    runCli: (args: readonly string[], input?: string) => Promise<unknown>,
): Promise<void> {
    const args = Object.entries(splitConfig(config).plain).flatMap(([key, value]) => [
        "--plaintext",
        `${key}=${value}`,
    ]);
    if (args.length > 0) await runCli(["config", "set-all", ...args]);
    // The CLI strips one trailing newline from its input, so append one to preserve the value.
    for (const [key, value] of Object.entries(config))
        if (typeof value !== "string") await runCli(["config", "set", key, "--secret"], `${value.secret}\n`);
}

/** Separates plain values, which can be written straight to the stack's file, from secrets, which need encryption. */
export function splitConfig(config: StackConfig): { plain: Record<string, string>; secret: StackConfig } {
    const entries = Object.entries(config);
    return {
        plain: Object.fromEntries(
            entries.flatMap(([key, value]) => (typeof value === "string" ? [[key, value]] : [])),
        ),
        secret: Object.fromEntries(entries.filter(([, value]) => typeof value !== "string")),
    };
}
