/** Describes `portcullis credentials` for help and shell completion. The arguments are parsed in flags.ts. */
import { Argument, Command, Option } from "commander";
import { FAILURE_REASONS, type FailureReason } from "../sign-in/failure";
import { withExamples, withTable } from "../../shared/help";
import { FLAGS, PROVIDERS, type Flag, type Switch } from "./flags";

type OptionDescriptions = Readonly<Partial<Record<Flag | Switch, string>>>;

const OPTION_GROUPS: readonly { readonly title: string; readonly options: OptionDescriptions }[] = [
    {
        title: "Options:",
        options: {
            profile:
                "AWS profile for `login`, `console` and `logout` (default: AWS_PROFILE, or AWS_DEFAULT_PROFILE), or the name for `setup` to use",
            provider: "identity provider",
            url: "where to sign in: the SAML client's URL, the ADFS host, Okta's embed link, or the OIDC issuer",
            user: "user name (default: prompt)",
            "relying-party": "identifier of the relying party in ADFS (default: urn:amazon:webservices)",
            ca: "file of additional CA certificates, PEM or DER",
            profiles: "with `roles`: print the profiles that ~/.aws/config lacks",
            json: "print JSON, and the credentials even if stdout is a terminal",
        },
    },
    {
        title: "Session:",
        options: {
            role: "ARN of the role, if you have several; `setup` takes a list, separated by commas",
            idp: "ARN of the SAML provider, if the role has several",
            duration: "how long the session lasts, 20m to 12h (default: 1h)",
            region: "region of STS, and of the profiles that `setup` writes (default: AWS_REGION, or the profile's)",
            cache: "where to keep the session; default: the keyring, if there is one",
        },
    },
    {
        title: "Passwords and codes:",
        options: {
            askpass: "prompt program, such as ssh-askpass (default: PORTCULLIS_ASKPASS)",
            "store-password": "keep the password in the keyring",
            authenticator: "name or number of the device or method, if you have several (default: prompt)",
            factor: "kind of second factor at Okta",
        },
    },
    {
        title: "OpenID Connect:",
        options: {
            "client-id": "client ID, required with oidc",
            "client-secret-file": "file with the client's secret, or Google's JSON file for the client",
            "client-secret-env": "name of an environment variable with the client's secret",
            flow: "how to sign in; default: browser, or device if none opens",
            port: "local port that the browser returns to",
            scopes: "scopes, separated by commas",
            "session-name": "name of the session in AWS's logs (default: the user)",
        },
    },
];

const ACTIONS = {
    setup: "add or update a profile for each of your roles in ~/.aws/config",
    login: "sign in now, and get a fresh session for a profile",
    console: "open the AWS console as a profile",
    list: "show who is signed in to each profile, and until when",
    logout: "remove a profile's sign-in, and the sessions that share it",
    roles: "list your roles",
    forget: "remove all sessions and stored passwords, or those that match",
};

const CHOICES: Readonly<Partial<Record<string, readonly string[]>>> = {
    provider: PROVIDERS,
    cache: ["keyring", "file"],
    factor: ["totp", "push", "sms"],
    flow: ["browser", "device"],
};

const FAILURE_DESCRIPTIONS: Readonly<Record<FailureReason, string>> = {
    settings: "missing or invalid option",
    noTerminal: "no way to ask for the password or code",
    wrongPassword: "wrong user name or password",
    secondFactor: "second factor missing, wrong or not supported",
    role: "role missing or ambiguous",
    duration: "session duration not allowed",
    proof: "AWS STS rejected the sign-in",
    clock: "this machine's clock is wrong",
    unreachable: "identity provider, STS or proxy unreachable",
    answer: "unexpected response",
    busy: "another process is still signing in",
};

export function credentialsCommand(): Command {
    const command = new Command("credentials")
        .summary("sign in, and print temporary AWS credentials")
        .description(
            "Sign in with your identity provider, and print temporary AWS credentials for `credential_process`. All tools " +
                "share one session, which is renewed 15 minutes before it expires. All roles share one sign-in.",
        )
        .addArgument(new Argument("[action]", "see below").choices(Object.keys(ACTIONS)));
    for (const { title, options } of OPTION_GROUPS) {
        command.optionsGroup(title);
        for (const [name, description] of Object.entries(options))
            command.addOption(createOption(name, description));
    }
    withTable(command, "Actions:", Object.entries(ACTIONS));
    withExamples(
        command,
        "portcullis credentials setup --provider adfs --url https://sso.example.org \\\n--region eu-west-3",
        "portcullis credentials login --profile 123456789012-deployer",
        "portcullis credentials --provider oidc --url https://sso.example.org \\\n" +
            "--client-id aws --role arn:aws:iam::123456789012:role/deployer",
        "portcullis credentials forget",
    );
    return withTable(command, "Exit codes:", [
        ["0", "success"],
        ["1", "unexpected error"],
        ...Object.entries(FAILURE_REASONS).map(([reason, { exitCode }]): [string, string] => [
            `${exitCode}`,
            FAILURE_DESCRIPTIONS[reason as FailureReason],
        ]),
    ]);
}

function createOption(name: string, description: string): Option {
    const valueName = Object.entries(FLAGS).find(([flag]) => flag === name)?.[1];
    const syntax = valueName === undefined ? `--${name}` : `--${name} <${valueName}>`;
    const option = new Option(syntax, description);
    const choices = CHOICES[name];
    if (choices !== undefined) option.choices(choices);
    return option;
}
