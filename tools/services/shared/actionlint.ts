/** Installs actionlint, which checks GitHub workflows. */
import { installFromConda } from "./conda";
import { ensureCached } from "./program-cache";

const PACKAGE = { name: "actionlint", version: "1.7.12" };

export async function findActionlint(): Promise<{ readonly path: string } | { readonly missing: string }> {
    const cached = await ensureCached(`${PACKAGE.name}-${PACKAGE.version}`, PACKAGE.name, (staging) =>
        installFromConda(PACKAGE, PACKAGE.name, staging),
    );
    return "why" in cached ? { missing: cached.why } : cached;
}
