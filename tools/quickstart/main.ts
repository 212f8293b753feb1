/** Runs `npm run quickstart`. It validates the arguments first, then loads only the code that they require. */
import { HELP, parseArguments } from "./arguments";
import { checkPlatform } from "./platform";

async function main(): Promise<void> {
    const request = parseArguments(process.argv.slice(2), process.env);
    // Drop the user's settings, so that a quickstart cannot reach a real account or server.
    for (const name of Object.keys(process.env))
        if (REAL_ACCOUNT_VARIABLES.test(name)) Reflect.deleteProperty(process.env, name);
    // The quickstarts' servers are local, so bypass any proxy for them.
    const { no_proxy: noProxy = process.env.NO_PROXY ?? "" } = process.env;
    process.env.no_proxy = process.env.NO_PROXY = `${noProxy},127.0.0.1,localhost`.replace(/^,/, "");
    // A request without a name is for the default quickstart, OUTSCALE. `keep` leaves the stack running afterwards, and
    // a "command" acts on such a stack.
    switch (request.kind) {
        case "help":
            process.stdout.write(HELP);
            return;
        case "quickstart":
            if (request.name === undefined)
                return (await import("./outscale/outscale.js")).runOutscaleQuickstart(request.keep);
            checkPlatform(request.name);
            return (await import("./run-quickstart.js")).runQuickstart(request.name, request.keep);
        case "command":
            if (request.name === undefined)
                return (await import("./outscale/commands.js")).runOutscaleCommand(request.command);
            return (await import("./stack-command.js")).runStackCommand(request.name, request.command);
    }
}

// Exit quietly if the pipe closes early, as with `| head`.
process.stdout.on("error", () => process.exit(1));

const REAL_ACCOUNT_VARIABLES =
    /^((OSC|OUTSCALE|AWS|VAULT|BAO|HELM)_|KUBECONFIG$|PORTCULLIS_(ASKPASS|CLOUDHSM|SESSIONS|AWS_\w+)$)/;

main()
    .catch((error: unknown) => {
        process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
        process.exitCode = 1;
    })
    // Exit explicitly, because servers that run in this process would keep it alive.
    .finally(() => process.exit());
