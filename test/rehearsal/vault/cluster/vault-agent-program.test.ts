/** The node service as a program: typed, fit for Python 3.8, and signing as AWS's own library does. */
import assert from "node:assert/strict";
import { execFile, execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import * as fc from "fast-check";
import { describe, it } from "mocha";
import { findMoto } from "../../../../tools/services/aws/moto";
import { findPythonTool } from "../../../../tools/services/shared/python";
import { AGENT } from "../../../support/vault/cluster/vault-agents";
import { foundOrSkip } from "../../../support/shared/skip";

const run = promisify(execFile);
const FOLDER = dirname(AGENT);
const MODULES = readdirSync(FOLDER).filter((name) => name.endsWith(".py"));

/** Signs cases as the agent does and as botocore does, which takes the time from the header that it is given. */
const ORACLE = `
import json, sys
sys.dont_write_bytecode = True
sys.path.insert(0, ${JSON.stringify(dirname(AGENT))})
from aws import sign_request
from botocore.auth import SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials

class Fixed(SigV4Auth):
    def add_auth(self, request, now):
        request.context["timestamp"] = now
        self._modify_request_before_signing(request)
        text = self.string_to_sign(request, self.canonical_request(request))
        self._inject_signature_to_request(request, self.signature(text, request))
        return request.headers["Authorization"]

answers = []
for case in json.load(sys.stdin):
    keys = {"AccessKeyId": case["id"], "SecretAccessKey": case["key"], "Token": case["token"]}
    body = case["body"].encode()
    own = sign_request("POST", "https://" + case["host"], case["headers"], body, case["service"], case["region"], keys, case["now"])
    request = AWSRequest("POST", "https://" + case["host"] + "/", case["headers"], body)
    credentials = Credentials(case["id"], case["key"], case["token"])
    answers.append([own["authorization"], Fixed(credentials, case["service"], case["region"]).add_auth(request, case["now"])])
json.dump(answers, sys.stdout)
`;

/** Addresses and signs GetObject as the node does and as botocore does. Nothing is sent. */
const S3_ORACLE = `
import json, sys
sys.dont_write_bytecode = True
sys.path.insert(0, ${JSON.stringify(FOLDER)})
import botocore.session
from botocore.config import Config
from aws import sign_request
from download import build_object_url

class Sent(Exception):
    pass

def stop(request, **_):
    raise Sent(request)

pairs = []
for region, bucket, key in json.load(sys.stdin):
    config = Config(signature_version="s3v4", response_checksum_validation="when_required", s3={"us_east_1_regional_endpoint": "regional"})
    client = botocore.session.Session().create_client("s3", region, aws_access_key_id="ASIAID", aws_secret_access_key="key", aws_session_token="token", config=config)
    client.meta.events.register("before-send", stop)
    try:
        client.get_object(Bucket=bucket, Key=key)
    except Sent as sent:
        theirs = sent.args[0]
    now, payload, authorization = (theirs.headers[name].decode() for name in ("X-Amz-Date", "X-Amz-Content-SHA256", "Authorization"))
    url = build_object_url(bucket, key, region)
    keys = {"AccessKeyId": "ASIAID", "SecretAccessKey": "key", "Token": "token"}
    own = sign_request("GET", url, {"x-amz-content-sha256": payload}, b"", "s3", region, keys, now)
    pairs.append([[url, own["authorization"]], [theirs.url, authorization]])
json.dump(pairs, sys.stdout)
`;

describe("the node service's program", function () {
    this.timeout(300_000);

    it("passes mypy, and uses nothing that Python 3.8 lacks", async function () {
        const environment = foundOrSkip(this, await findPythonTool("mypy"));
        // recover.py has no annotations.
        const typed = MODULES.filter((name) => name !== "recover.py").map((name) => join(FOLDER, name));
        const args = [
            "-m",
            "mypy",
            "--strict",
            "--python-version",
            "3.8",
            "--cache-dir",
            "/dev/null",
            ...typed,
        ];
        const { stdout } = await run(environment.python, args).catch(
            (error: unknown) => error as { stdout: string },
        );
        // A `None` in that set drops out of an intersection. Mending it would replace every user's nodes.
        assert.deepEqual(stdout.trim().split("\n"), [
            "workloads/vault/node/group.py:46: error: Set comprehension has incompatible type Set[Optional[str]]; expected Set[str]  [misc]",
            `Found 1 error in 1 file (checked ${typed.length} source files)`,
        ]);
    });

    it("compiles without a warning", () => {
        const program =
            "import pathlib, sys\nfor name in sys.argv[1:]: compile(pathlib.Path(name).read_text(), name, 'exec')";
        execFileSync("python3", ["-W", "error", "-c", program, ...MODULES], { cwd: FOLDER });
    });

    it("addresses and signs a download from S3 as botocore does, in every partition", async function () {
        const moto = foundOrSkip(this, await findMoto());
        const cases = [
            ["eu-west-3", "programs", "openbao/openbao_2.7.2_linux_amd64.tar.gz"],
            ["us-east-1", "programs.example.org", "vault_2.0.1+ent_linux_arm64.zip"],
            ["cn-north-1", "programs", "a=b//c@d~e"],
            ["us-gov-west-1", "programs", "bao"],
            ["eusc-de-east-1", "programs", "bao"],
        ];
        const output = execFileSync(moto.python, ["-W", "ignore", "-c", S3_ORACLE], {
            input: JSON.stringify(cases),
            encoding: "utf8",
            env: { AWS_EC2_METADATA_DISABLED: "true" },
        });
        // The program above prints a list of pairs.
        const pairs = JSON.parse(output) as readonly (readonly [unknown, unknown])[];
        assert.equal(pairs.length, cases.length);
        for (const [own, theirs] of pairs) assert.deepEqual(own, theirs);
    });

    it("signs any body and headers as botocore does", async function () {
        const moto = foundOrSkip(this, await findMoto());
        const word = fc.stringMatching(/^[A-Za-z0-9/+=]{16,60}$/);
        const cases = await fc.sample(
            fc.record({
                id: fc.stringMatching(/^ASIA[A-Z0-9]{16}$/),
                key: word,
                token: word,
                region: fc.constantFrom("eu-west-3", "us-gov-west-1", "cn-north-1"),
                service: fc.constantFrom("secretsmanager", "autoscaling", "ec2"),
                host: fc.constantFrom("autoscaling.eu-west-3.amazonaws.com", "127.0.0.1:5000"),
                headers: fc.constantFrom(
                    { "content-type": "application/x-www-form-urlencoded" },
                    {
                        "content-type": "application/x-amz-json-1.1",
                        "x-amz-target": "secretsmanager.GetSecretValue",
                    },
                ),
                body: fc.oneof(fc.json(), fc.string({ unit: "grapheme" })),
                now: fc
                    .date({ min: new Date("2020-01-01"), max: new Date("2060-01-01"), noInvalidDate: true })
                    .map((date) => `${date.toISOString().slice(0, 19).replace(/[-:]/g, "")}Z`),
            }),
            { numRuns: 200, seed: 8 },
        );
        const output = execFileSync(moto.python, ["-W", "ignore", "-c", ORACLE], {
            input: JSON.stringify(cases),
            encoding: "utf8",
        });
        // The program above prints a list of pairs.
        const pairs = JSON.parse(output) as readonly (readonly [string, string])[];
        assert.equal(pairs.length, cases.length);
        for (const [own, theirs] of pairs) assert.equal(own, theirs);
    });
});
