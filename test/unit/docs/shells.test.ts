/** Checks that the manual's commands suit macOS's zsh and tools, and say what to do on Windows. */
import { readFileSync } from "node:fs";
import { expect, test } from "@jest/globals";
import { MANUAL, PAGES, shellBlocks } from "../../support/shared/pages";

test.each([
    ["a comment, which an interactive zsh takes for arguments", /(^| )# /],
    ["a letter after `$NAME:`, which zsh takes for a modifier", /\$\w+:[a-z]/i],
    ["a loop over a variable, which zsh does not split", /\bin \$\{?\w/],
    [
        "an EC key to which LibreSSL would give explicit parameters",
        /ec_paramgen_curve(?!.*ec_param_enc:named_curve)/,
    ],
    ["an option that only GNU's tools have", /\b(sed -i |base64 -w|date .*-d |stat -c|grep -P)/],
])("no command has %s", (_, pattern) => {
    const lines = PAGES.flatMap((page) => shellBlocks(page)).flatMap((block) => block.split("\n"));
    expect(lines.length).toBeGreaterThan(300);
    expect(lines.filter((line) => pattern.test(line))).toEqual([]);
});

/** Windows PowerShell lacks these, redirects as UTF-16, drops `--` for a script, and garbles quotes in arguments. */
const POSIX_ONLY =
    /\\$|^ *(export |for |\w+=)| (>>?|<|&&|--) |~\/|'.*".*'|\b(jq|base64|sudo|umask|grep|sed|awk|curl)\b/m;

test("a command that PowerShell would misread has a variant, or names the shell to use", () => {
    const unexplained = MANUAL.flatMap((page) => {
        const sections = readFileSync(page, "utf8").split(/^#{2,} /m);
        if (/Git Bash|WSL|are for Linux/.test(sections[0] ?? "")) return [];
        return sections
            .filter((text) => text.match(/```sh\n[^]*?```/g)?.some((block) => POSIX_ONLY.test(block)))
            .filter((text) => !/PowerShell|Git Bash|WSL|On Linux/.test(text))
            .map((text) => `${page}: ${text.split("\n")[0] ?? ""}`);
    });
    expect(unexplained).toEqual([]);
});
