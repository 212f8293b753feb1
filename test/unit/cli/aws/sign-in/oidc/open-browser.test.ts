/** The commands that open a browser, on each platform. */
import { expect, test } from "@jest/globals";
import { listCommands } from "../../../../../../cli/aws/sign-in/oidc/open-browser";

const URL = "https://a.example/?b=$&c=%s";
const WINDOWS = ["rundll32.exe", "url.dll,FileProtocolHandler", URL];

test.each<[NodeJS.Platform, Record<string, string>, string[][]]>([
    ["darwin", {}, [["open", URL]]],
    ["win32", {}, [WINDOWS]],
    ["darwin", { SSH_CONNECTION: "set" }, []],
    ["win32", { SSH_CONNECTION: "set", BROWSER: "code" }, [["code", URL]]],
    ["linux", { SSH_CONNECTION: "set", DISPLAY: "localhost:10" }, [["xdg-open", URL]]],
    ["linux", { DISPLAY: ":0" }, [["xdg-open", URL]]],
    ["linux", { WAYLAND_DISPLAY: "wayland-0" }, [["xdg-open", URL]]],
    ["linux", { BROWSER: "", DISPLAY: "" }, []],
    ["linux", { WSL_DISTRO_NAME: "Debian", DISPLAY: ":0" }, [["wslview", URL], WINDOWS, ["xdg-open", URL]]],
    [
        "linux",
        { BROWSER: "a::b --url=%s &" },
        [
            ["a", URL],
            ["b", `--url=${URL}`],
        ],
    ],
    ["linux", { BROWSER: "/mnt/c/Program\\ Files/b.exe %s" }, [["/mnt/c/Program Files/b.exe", URL]]],
    [
        "linux",
        { BROWSER: "/opt/my browser" },
        [
            ["/opt/my browser", URL],
            ["/opt/my", "browser", URL],
        ],
    ],
    [
        "darwin",
        { BROWSER: "open -a 'Google Chrome' %s" },
        [
            ["open", "-a", "Google Chrome", URL],
            ["open", URL],
        ],
    ],
    [
        "win32",
        { BROWSER: '"C:\\Program Files\\b.exe" %s;D:\\c.exe' },
        [["C:\\Program Files\\b.exe", URL], ["D:\\c.exe", URL], WINDOWS],
    ],
])("on %s with %j", (platform, environment, commands) => {
    expect(listCommands(URL, platform, environment)).toEqual(commands);
});
