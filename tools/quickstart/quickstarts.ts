/** Lists the quickstarts other than the default one (OUTSCALE), each with a summary and the page to read next. */

export const QUICKSTARTS = {
    ssh: { summary: "only one role can log in to the workers", page: "docs/start/ssh.md" },
    credentials: {
        summary: "people sign in to AWS, without access keys",
        page: "docs/start/aws-sign-in.md",
    },
    vault: { summary: "Vault issues under a root CA kept offline", page: "docs/start/try-vault.md" },
    gateway: { summary: "a Gateway serves a certificate from Vault", page: "docs/start/gateway.md" },
    cloudhsm: { summary: "two people must approve a new HSM user", page: "docs/start/cloudhsm.md" },
} as const;
export type QuickstartName = keyof typeof QUICKSTARTS;

// The cast is safe, because an object literal has exactly the keys of its type.
export const QUICKSTART_NAMES = Object.keys(QUICKSTARTS) as readonly QuickstartName[];
