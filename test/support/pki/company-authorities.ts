/** Authorities as companies have them, made with OpenSSL, step-ca's library, cfssl and Java's keytool. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { findCertificateBlocks } from "../../../provider/pki/x509/pem";
import type { Operator } from "./signing";

/** How one authority differs from a plain one, which has no path length and no critical keyUsage. */
export interface Profile {
    /** The arguments of `openssl genpkey -algorithm`. The lowest authority has the request's key instead. */
    readonly key?: string;
    /** Lines of OpenSSL's configuration. An empty value leaves the extension out. */
    readonly extensions?: Readonly<Record<string, string>>;
    /** The flags of the `openssl x509` that signs it. */
    readonly flags?: string;
}

export const RSA_KEY = "RSA -pkeyopt rsa_keygen_bits:2048";
export const PSS = "-sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:digest";

/** Signs `issuer.csr` below new authorities. `profiles` begins with the root, and the result ends with it. */
export function signWithOpenSsl(operator: Operator, profiles: readonly Profile[]): string[] {
    const openssl = (command: string) => operator.openssl(...command.trim().split(/ +/));
    const chain = profiles.map(
        ({ key = "EC -pkeyopt ec_paramgen_curve:P-256", extensions, flags = "" }, tier) => {
            const lines = Object.entries({
                basicConstraints: "critical,CA:TRUE",
                keyUsage: "digitalSignature,keyCertSign,cRLSign",
                ...extensions,
            });
            const directory = "[company]\nO=Example\n";
            operator.write(
                "ca.ext",
                lines.map(([name, value]) => (value === "" ? "" : `${name}=${value}\n`)).join("") + directory,
            );
            const isLowest = tier === profiles.length - 1;
            if (!isLowest) {
                openssl(`genpkey -algorithm ${key} -out ${tier}.key`);
                openssl(
                    `req -new -key ${tier}.key -subj /DC=org/DC=example/CN=Company_${tier} -out ${tier}.csr`,
                );
            }
            const signer = tier === 0 ? "-key 0.key" : `-CA ${tier - 1}.pem -CAkey ${tier - 1}.key`;
            openssl(
                `x509 -req -in ${isLowest ? "issuer" : tier}.csr ${signer} -days ${3000 - tier} -extfile ca.ext -out ${tier}.pem ${flags}`,
            );
            return operator.read(`${tier}.pem`);
        },
    );
    return chain.reverse();
}

/** Returns the DER of a PKCS#7 file. */
export function packChain(operator: Operator, chain: readonly string[]): Buffer {
    operator.write("chain.pem", chain.join(""));
    operator.openssl("crl2pkcs7", "-nocrl", "-certfile", "chain.pem", "-outform", "DER", "-out", "chain.p7b");
    return readFileSync(operator.path("chain.p7b"));
}

function run({ folder }: Operator, program: string, command: string): string {
    return execFileSync(program, command.split(" "), { cwd: folder, encoding: "utf8", stdio: "pipe" });
}

export function signWithStep(operator: Operator, goProgram: string): string[] {
    return findCertificateBlocks(run(operator, goProgram, "step issuer.csr")).map((block) => `${block}\n`);
}

export function signWithCfssl(operator: Operator, cfssl: string): string[] {
    const parse = (json: string) => JSON.parse(json) as { cert: string; key: string };
    operator.write("root.json", JSON.stringify({ CN: "Company root", key: { algo: "ecdsa", size: 521 } }));
    const root = parse(run(operator, cfssl, "gencert -initca root.json"));
    operator.write("cfssl.pem", root.cert);
    operator.write("cfssl.key", root.key);
    // Older releases read `is_ca`, and newer ones `ca_constraint`.
    const profile = {
        usages: ["signing", "cert sign", "crl sign"],
        expiry: "17520h",
        is_ca: true,
        ca_constraint: { is_ca: true },
    };
    operator.write("config.json", JSON.stringify({ signing: { default: profile } }));
    return [
        parse(run(operator, cfssl, "sign -ca cfssl.pem -ca-key cfssl.key -config config.json issuer.csr"))
            .cert,
        root.cert,
    ];
}

export function signWithKeytool(operator: Operator): string[] {
    const keytool = (command: string) =>
        run(operator, "keytool", `${command} -alias root -keystore company.p12 -storepass changeit`);
    const authority = "-sigalg RSASSA-PSS -ext bc:c -ext ku=keyCertSign,cRLSign";
    keytool(`-genkeypair -keyalg RSA -keysize 2048 -dname CN=Company -validity 3000 ${authority}`);
    return [
        keytool(`-gencert -rfc -infile issuer.csr -validity 700 ${authority}`),
        keytool("-exportcert -rfc"),
    ];
}
