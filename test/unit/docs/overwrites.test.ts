/** Checks that no command of the manual silently replaces an object that another team is likely to have. */
import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "@jest/globals";
import { PAGES } from "../../support/shared/pages";

/**
 * The commands that create or replace, each with the object's name. `auth enable`, `secrets enable`, `audit enable`,
 * `kubectl create` and IAM's `create-…` refuse a name that is taken.
 */
const OVERWRITING = [
    /\b(?:bao|vault) policy write(?: -\S+)* (\S+)/g,
    /\b(?:bao|vault) kv put(?: -\S+)* (\S+)/g,
    /\baws iam put-\S+ .*?--policy-name (\S+)/g,
    /\baws iam update-assume-role-policy .*?--role-name (\S+)/g,
    /\bhelm upgrade(?: -\S+)* (\S+)/g,
    /(\S+ \S+ \S+) \| kubectl (?:apply|replace)/g,
    /(?<!\| )\bkubectl (?:apply|replace) .*?-f (\S+)/g,
];

/** Every `bao write` counts, except these paths, which replace nothing. */
const ACTIONS = /\/(login|revoke|sign\/\S+|secret-id|secret-id-accessor\/destroy)$/;

const MEANT = {
    AWSRevokeOlderSessions:
        "IAM's console writes the same policy, and a later one denies all that an earlier one did.",
    "<old": "It gives a mount back its own default issuer.",
    "fleet manifests fleet.yaml": "The objects have the names in the user's own file.",
};

function listOverwritten(text: string): string[] {
    const joined = text.replaceAll(/\\\n\s*/g, "").replaceAll(/ +/g, " ");
    const listNames = (pattern: RegExp) => [...joined.matchAll(pattern)].map(([, name = ""]) => name);
    const written = listNames(/\b(?:bao|vault) write(?: -\S+)* "?([^\s"`]+)/g)
        .filter((path) => !ACTIONS.test(path))
        .map((path) => path.replace(/.*\//, ""));
    return [...OVERWRITING.flatMap(listNames), ...written];
}

test.each([
    ["bao policy write -namespace=team snapshot -", "snapshot"],
    ["vault write -force auth/kubernetes/role/backup ttl=1h", "backup"],
    ['aws iam put-role-policy --role-name "$ROLE" \\\n  --policy-name recovery', "recovery"],
    ["kubectl apply --server-side -f role.yaml", "role.yaml"],
])("`%s` is seen to overwrite", (command, name) => {
    expect(listOverwritten(command)).toEqual([name]);
});

test("what a command overwrites is named after this package", () => {
    const policies = readdirSync("examples/permissions").map((name) => `examples/permissions/${name}`);
    const names = [...PAGES, "CHANGELOG.md", "SECURITY.md", ...policies].flatMap((page) =>
        listOverwritten(readFileSync(page, "utf8")),
    );
    expect(names).toContain("portcullis-snapshot");
    expect(new Set(names.filter((name) => !name.startsWith("portcullis-")))).toEqual(
        new Set(Object.keys(MEANT)),
    );
});
