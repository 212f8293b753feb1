/** A browser in the hands of somebody who signs in by OpenID Connect. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CookieJar } from "tough-cookie";
import { parsePage, type Page } from "../../../../cli/aws/sign-in/forms/page";
import { createAgent } from "../../../../provider/shared/https/agent";
import { sendHttpRequest } from "../../../../provider/shared/https/send-request";

/** What somebody does in a browser: signs in, agrees, and goes where the pages lead, back to this machine as well. */
export async function visit(
    start: URL,
    caPem: string,
    who: { readonly username: string; readonly password: string; readonly otp?: string },
    /** An origin that the browser does not go to: the result is an empty page with the address there. */
    stopAt?: string,
    cookies = new CookieJar(),
): Promise<Page> {
    const open = async (url: URL, method: "GET" | "POST", body: string): Promise<Page> => {
        if (url.origin === stopAt) return parsePage(url, 200, "");
        const answer = await sendHttpRequest({
            url,
            method,
            body,
            agent: createAgent(url, { caPem }),
            timeoutMs: 60_000,
            headers: {
                Cookie: await cookies.getCookieString(url.href),
                "Content-Type": "application/x-www-form-urlencoded",
            },
        });
        for (const cookie of answer.cookies) await cookies.setCookie(cookie, url.href);
        const { location } = answer.headers;
        return location === undefined
            ? parsePage(url, answer.status, answer.body)
            : open(new URL(location, url), "GET", "");
    };
    const typed = { ...who, accept: "Yes" };
    let page = await open(start, "GET", "");
    // One to sign in, and one to agree or to give a code.
    for (let pages = 0; pages < 2; pages += 1) {
        const [form] = page.forms;
        if (form === undefined) break;
        const values = { ...Object.fromEntries(form.values), ...typed };
        page = await open(form.action, "POST", new URLSearchParams(values).toString());
    }
    return page;
}

/** Stands for the desktop's browser: the user signs in at each address that a process with this environment opens. */
export function startBrowser(folder: string, caPem: string, who: Parameters<typeof visit>[2]) {
    const log = join(folder, "addresses");
    mkdirSync(folder, { recursive: true });
    // As it is called on Linux, and on macOS.
    for (const name of ["xdg-open", "open"]) {
        writeFileSync(join(folder, name), `#!/bin/sh\necho "$1" >> '${log}'\n`, { mode: 0o755 });
    }
    const cookies = new CookieJar();
    let visits = 0;
    const timer = setInterval(() => {
        const address = existsSync(log)
            ? readFileSync(log, "utf8").split("\n").slice(0, -1)[visits]
            : undefined;
        if (address === undefined) return;
        visits += 1;
        void visit(new URL(address), caPem, who, undefined, cookies);
    }, 50);
    return {
        environment: { DISPLAY: ":0", PATH: `${folder}:${process.env.PATH ?? ""}` },
        visits: () => visits,
        end: () => {
            clearInterval(timer);
        },
    };
}
