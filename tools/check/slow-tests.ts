/**
 * Lists the tests that do not fit into CI's time. They form the step named "slow". Each
 * capability's main scenario, its lock-out refusals and the tests of released stacks stay in CI.
 */

/** They need cert-manager or Keycloak, which a new machine has to build. */
const WITH_BUILT_SERVERS = [
    "e2e/kubernetes/quickstart-gateway",
    "integration/aws/sign-in-keycloak",
    "integration/kubernetes/cert-issuers-acme",
    "integration/kubernetes/cert-manager",
];

/** They deploy or interrupt dozens of times, in variations of a scenario that stays in CI. */
const MANY_DEPLOYMENTS = [
    "e2e/aws/federation-changes",
    "e2e/cloudhsm/cloudhsm-other-cluster",
    "e2e/fleet/fleet-cli",
    "e2e/fleet/policy-pack",
    "e2e/fleet/pull-request",
    "e2e/outscale/bad-input",
    "e2e/outscale/crash",
    "e2e/outscale/given-authority",
    "e2e/outscale/lockout/lockout-advice",
    "e2e/outscale/lockout/recent-calls",
    "e2e/outscale/options",
    "e2e/outscale/provider-core",
    "e2e/outscale/rough",
    "e2e/outscale/saved-plans",
    "e2e/outscale/trusted-session/trusted-crash",
    "e2e/outscale/year",
    "e2e/ssh/quickstart-ssh",
    "e2e/vault/vault-other-cluster",
    "e2e/vault/vault-pki-access",
    "e2e/vault/vault-pki-plugin",
    "e2e/vault/vault-pki-renewal",
    "explore/outscale/given-up",
    "integration/cloudhsm/cloudhsm-stops",
    "unit/components/shared/ordinary-changes",
];

/** They test the harness around the real engine and providers. */
const HARNESS = ["e2e/aws/bridge", "e2e/aws/stand-in", "e2e/shared/engine"];

/** They kill, replace or upgrade real servers, and wait for the elections. */
const CLUSTER_FAILURES = [
    "integration/vault/cluster/vault-agent-notices",
    "integration/vault/cluster/vault-audit",
    "integration/vault/cluster/vault-cluster-failures",
    "integration/vault/cluster/vault-cluster-replacement",
    "integration/vault/cluster/vault-seal-plugin",
    "integration/vault/cluster/vault-upgrade",
    "integration/vault/snapshot/snapshot-balancer",
    "integration/vault/snapshot/snapshot-rebuild",
    "integration/vault/snapshot/snapshot-servers",
    "integration/vault/vault-crashes",
    "integration/vault/vault-share-change-products",
    "integration/vault/vault-unfinished",
];

/** It installs the package from Git with three package managers. CI checks the packed package. */
const INSTALLATION = ["integration/shared/install"];

export const SLOW_TESTS: readonly string[] = [
    ...WITH_BUILT_SERVERS,
    ...MANY_DEPLOYMENTS,
    ...HARNESS,
    ...CLUSTER_FAILURES,
    ...INSTALLATION,
].map((name) => `test/${name}.test.ts`);
