/** Carries out a printed step, phrase by phrase. A phrase that is not listed here fails the test. */
import assert from "node:assert/strict";
import { changeRoot, giveVaultTheLists, signRequest } from "./manual";
import { PIPELINE, type Platform } from "./platform";

export interface Step {
    /** What the step is printed for. */
    readonly what: string;
    readonly text: string;
}

/** "later" leaves the rest of the step for another day. */
type Action = (platform: Platform, blanks: readonly string[], step: Step) => unknown;

const readQuoted = ({ what }: Step): string => /"([^"]+)"/.exec(what)?.[1] ?? "";
const up: Action = (platform) => platform.up();
const read: Action = () => undefined;

/** Takes step 1 or step 2, whichever is next. The clients get the new root between them. */
const advanceRoot: Action = async (platform) => {
    const { folder } = platform;
    if (folder.readIfExists("root-2-key.pem") === undefined) {
        await changeRoot(platform, 0);
        await changeRoot(platform, 1);
        return "later";
    }
    platform.installRoots();
    return folder.readIfExists("root-2.pem") !== undefined && changeRoot(platform, 2);
};

const dropRoot: Action = async (platform) => {
    await changeRoot(platform, 3);
    platform.installRoots();
};

/** "…" stands for any text within a sentence. */
const PHRASES: Readonly<Record<string, Action>> = {
    "and run `pulumi up`.": up,
    "Run `pulumi up` without `--target`…. ": up,
    "Run `pulumi up --refresh --yes …`. ": up,
    "It tries again, and shows the error if it remains.": read,
    "The new one must also reach …. ": read,

    "Sign the output `…` with the … (`portcullis sign csr --tier …`), replace `signed.…`,": (
        platform,
        [, , tier = ""],
    ) => signRequest(platform, tier),
    "also in VaultPki,": read,
    "Sign requests.…, and replace signed.… with the new certificate.": async (platform, [tier = ""]) => {
        await signRequest(platform, tier);
        await platform.up();
    },
    "Give the output `tls` to every server that presents it.": (platform) => {
        platform.installTls();
    },
    'Then add "…" to `inUse`,': ({ args }, [serial = ""]) => (args.inUse = [serial]),
    "Set `generation: …`": ({ args }, [generation]) => (args.generations.issuer = Number(generation)),
    "Renew the intermediate first, which ends on …: have its request signed again, and replace `signed.intermediate` in each component.":
        (platform) => signRequest(platform, "intermediate"),
    "If that run cannot reach Vault, repeat it after ten minutes, when the nodes have the new chain.": (
        platform,
    ) => platform.lastUp.error !== undefined && platform.up(),

    "Sign the next CRL with `portcullis sign crl --ca CA --key KEY --out CRL`,": (
        { folder },
        _blanks,
        step,
    ) => folder.continueList(readQuoted(step)),
    "and run `pulumi up`: clients that check revocation refuse every certificate once the CRL has expired.":
        up,
    "If its CA has expired too, renew that first; if it was replaced, remove the CRL from `revocation.lists`.":
        read,
    "Remove it from `revocation.lists` once no certificate in use chains to its CA, which was replaced. If another stack needs it for longer, sign the next CRL. To remove this CRL, remove its root from `trustedRoots` in the same run.":
        dropRoot,

    "Revoke it …: run `portcullis sign crl --ca CA --key KEY --out CRL …` with the … (…), put the CRL in `revocation.lists` of OfflineAuthority,":
        ({ folder }, [, flags, , fingerprint = ""]) =>
            folder.continueList(folder.findList(fingerprint), flags),
    'Only clients that check revocation then refuse it, so also follow "Give Vault the CRLs" in node_modules/pulumi-portcullis/docs/emergency/leaked.md.':
        giveVaultTheLists,

    'Replace the root first, which ends on …: follow "A new root" in node_modules/pulumi-portcullis/docs/operate/pki.md.':
        advanceRoot,
    'Move to a new root while this one is valid: follow "A new root" in node_modules/pulumi-portcullis/docs/operate/pki.md.':
        advanceRoot,
    "Wait until …, and until every server has the new chain.": read,
    'Then remove the old root from `trustedRoots`, and its CRL from `revocation.lists`, run `pulumi up`, and remove the old root from every client (step 3 of "A new root" in node_modules/pulumi-portcullis/docs/operate/pki.md).':
        dropRoot,
    "Create a new root (`portcullis sign root`), or take the next one from `trustedRoots`, and set it as `signed.root`, also in VaultPki (with `revocation`, also add its CRL, in place of the old root's).":
        (platform) =>
            platform.run(`rm root-ca.pem root-key.pem root.crl
                portcullis sign root --common-name "Example Root CA 2" --key root-key.pem --out root-ca.pem
                portcullis sign crl --ca root-ca.pem --key root-key.pem --out root.crl`),
    "Sign the intermediate, and then the server and the issuer, again.": async (platform) => {
        for (const tier of ["intermediate", "server", "issuer"]) await signRequest(platform, tier);
    },
    "Deploy them in one `pulumi up`, and install the new root on every client.": async (platform) => {
        await platform.up();
        platform.clientRoots = platform.folder.read("root-ca.pem");
    },

    'Add the new certificate to `administrators` as "…", and run `pulumi up` while the old one works.':
        async (platform, [name = ""], step) => {
            await platform.declareAdministrator(name, readQuoted(step));
            await platform.up();
        },
    "Keep the old one until the new one has signed in.": read,
    'Have the administrator sign in with the certificate of "…". If Pulumi uses the old certificate, switch it too.':
        (platform, [name = ""], step) => {
            platform.useCertificate(name, readQuoted(step));
        },
    'Then remove "…" from `administrators`,': ({ args }, [name = ""]) => args.administrators.delete(name),
    'rename "…" to "…",': ({ args: { administrators } }, [from = "", to = ""]) => {
        administrators.set(to, administrators.get(from) ?? "").delete(from);
    },
    "Until then, the old certificate still works.": read,
    'Replace the certificate of "…" in `administrators` with a new one.': async (platform, [name = ""]) => {
        await platform.declareAdministrator(name);
        platform.useCertificate(name);
    },
    'Run `pulumi up` as an administrator who can still sign in. If there is none, use the recovery shares: see "Nobody can sign in" in node_modules/pulumi-portcullis/docs/emergency/locked-out.md.':
        async (platform, _blanks, step) => {
            const { cluster, held } = platform;
            const [admitted] =
                [...held].find(([, pair]) => cluster.findRole(pair.certificatePem) !== undefined) ?? [];
            platform.signIn =
                admitted === undefined
                    ? { as: readQuoted(step), recoveryToken: cluster.generateRootToken() }
                    : { as: admitted };
            await platform.up();
            platform.signIn = { as: PIPELINE };
        },
    "If the server's certificate has expired too, renew that first.": read,
};

const PATTERNS = Object.entries(PHRASES).map(([phrase, action]) => {
    const source = phrase.replaceAll(/[.()]/g, "\\$&").replaceAll("…", "((?:(?!\\. ).)*?)");
    return { pattern: new RegExp(`^${source} ?`), action };
});

export async function followStep(platform: Platform, step: Step): Promise<void> {
    platform.calendar.note(`${step.what}: ${step.text}`);
    for (let rest = `${step.text} `; rest !== "";) {
        const text = rest;
        const { pattern, action } =
            PATTERNS.find((known) => known.pattern.test(text)) ?? assert.fail(`Nobody understands: ${text}`);
        const [phrase = "", ...blanks] = pattern.exec(text) ?? [];
        if ((await action(platform, blanks, step)) === "later") return;
        rest = text.slice(phrase.length);
    }
}
