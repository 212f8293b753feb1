/** The server's configuration: what it says for each product, and what no setting can make it say. */
import { expect, test } from "@jest/globals";
import {
    listAuditDevices,
    toServerConfiguration,
    PLACEHOLDERS,
    renderServerConfig,
} from "../../../../../../components/vault/vault-cluster/node/server-config";
import { getNodePaths, PORTS } from "../../../../../../components/vault/vault-cluster/node/settings";
import { settings } from "../../../../../support/vault/cluster/node-settings";

const rendered = (changes: Parameters<typeof settings>[0] = {}): string =>
    renderServerConfig(toServerConfiguration(settings(changes)));

test("is this, for five nodes of OpenBao", () => {
    expect(rendered()).toBe(`cluster_name          = "vault"
api_addr              = "https://@ADDRESS@:8200"
cluster_addr          = "https://@ADDRESS@:8201"
ui                    = false
log_level             = "info"
log_format            = "json"
disable_standby_reads = true

storage "raft" {
  path                   = "/var/lib/openbao"
  node_id                = "@NODE_ID@"
  performance_multiplier = 1
  retry_join {
    auto_join             = "provider=aws region=eu-west-3 tag_key=portcullis:vault-cluster tag_value=vault addr_type=private_v4"
    auto_join_scheme      = "https"
    auto_join_port        = 8200
    leader_tls_servername = "vault.example.com"
    leader_ca_cert_file   = "/etc/portcullis/tls/authorities.pem"
  }
}

listener "tcp" {
  address                  = "@ADDRESS@:8200"
  cluster_address          = "@ADDRESS@:8201"
  tls_cert_file            = "/etc/portcullis/tls/certificate.pem"
  tls_key_file             = "/etc/portcullis/tls/private-key.pem"
  tls_min_version          = "tls12"
  http_read_timeout        = "90m"
  http_read_header_timeout = "10s"
}

seal "awskms" {
  region     = "eu-west-3"
  kms_key_id = "arn:aws:kms:eu-west-3:123456789012:key/11111111-2222-3333-4444-555555555555"
}

listener "unix" {
  address                                  = "/var/lib/openbao/recovery.sock"
  disable_unauthed_generate_root_endpoints = false
}

audit "file" "file" {
  options {
    file_path = "/var/log/openbao/audit.log"
    mode      = "0600"
  }
}

audit "file" "journal" {
  options {
    file_path = "stdout"
  }
}
`);
});

test("joins nobody where the cluster is of one node", () => {
    expect(rendered({ nodes: 1 })).not.toContain("retry_join");
    expect(rendered({ nodes: 3 })).toContain("retry_join");
});

test("serves metrics on a port of their own and there alone, and nothing else on it", () => {
    const metrics = rendered({ telemetry: true });
    expect(metrics).toContain(`address         = "@ADDRESS@:${PORTS.telemetry}"`);
    expect(metrics).toContain("metrics_only                   = true");
    expect(metrics).toContain("disallow_metrics = true");
    expect(rendered()).not.toContain("metrics");
});

test("says to Vault that memory is not locked, and leaves its audit devices to the API", () => {
    const vault = rendered({ product: "vault" });
    expect(vault).toContain("disable_mlock = true");
    expect(vault).not.toContain("audit ");
    expect(rendered()).not.toContain("mlock");
});

test("differs from that of a test by endpoints and places alone", () => {
    const own = toServerConfiguration(settings());
    const tested = renderServerConfig({
        ...own,
        join: { tag: "vault", region: "eu-west-3", endpoint: "http://127.0.0.1:5000" },
        seal: { ...own.seal, endpoint: "http://127.0.0.1:5000" },
    });
    const restored = tested
        .replace(" endpoint=http://127.0.0.1:5000", "")
        .replace('\n  endpoint   = "http://127.0.0.1:5000"', "");
    expect(restored).toBe(rendered());
});

test("has nothing to fill in but the address and the node's id", () => {
    const found = new Set(rendered({ telemetry: true }).match(/@[^@\s]*@/g));
    expect([...found].sort()).toEqual([PLACEHOLDERS.address, PLACEHOLDERS.nodeId].sort());
});

test("has two audit devices, of which neither waits for anything beyond the machine", () => {
    expect(listAuditDevices(getNodePaths(settings({ product: "vault" })))).toEqual([
        { type: "file", path: "file", options: { file_path: "/var/log/vault/audit.log", mode: "0600" } },
        { type: "file", path: "journal", options: { file_path: "stdout" } },
    ]);
});

test("gives Vault a metrics port without OpenBao's settings, and never leaves generate-root open", () => {
    const vault = rendered({ telemetry: true, product: "vault" });
    expect(vault).toContain(`"@ADDRESS@:${PORTS.telemetry}"`);
    expect(vault).not.toMatch(/metrics_only|disallow_metrics|standby_reads|generate.root/);
    const withoutPort = rendered({ product: "vault" });
    expect(withoutPort).toContain("prometheus_retention_time");
    expect(withoutPort).not.toContain("unauthenticated");
});

test("names the seal plugin with its digest, in a folder that holds no other program", () => {
    const sealPlugin = { path: "/usr/bin/kms", sha256: "a".repeat(64) };
    const text = rendered({ binary: { path: "/usr/bin/bao", sealPlugin } });
    expect(text).toContain('plugin_directory      = "/usr/local/lib/portcullis/plugins"');
    expect(text).toContain(
        `plugin "kms" "awskms" {\n  command   = "kms-aws"\n  sha256sum = "${sealPlugin.sha256}"\n}`,
    );
});

test("names the endpoints of the European Sovereign Cloud, and leaves China's to the server", () => {
    const sovereign = rendered({ region: "eusc-de-east-1" });
    expect(sovereign).toContain('endpoint   = "https://kms.eusc-de-east-1.amazonaws.eu"');
    expect(sovereign).toContain(' endpoint=https://ec2.eusc-de-east-1.amazonaws.eu"');
    expect(rendered({ region: "cn-north-1" })).not.toContain("endpoint=");
});
