# Deploys the program in this folder as one stack for each account:
#   npx portcullis fleet preview fleet.yaml      from this machine, a few accounts at a time
#   npx portcullis fleet manifests fleet.yaml    for the Pulumi Kubernetes Operator
source:
  workDir: . # for this machine
  git: # for the operator
    repo: https://git.example.org/platform/accounts.git
    directory: examples/fleet # the folder of Pulumi.yaml in that repository
    commit: 0123456789abcdef0123456789abcdef01234567

backend: s3://example-pulumi-state?region=eu-west-2

rollout:
  canary: 1 # deploy the first account before all others
  stopAfter: 1 # start no more accounts after this many have failed
  retries: 2 # for transient failures

operator:
  namespace: accounts
  serviceAccount: portcullis-fleet

# Defaults for every account. ${account} is its name, and ${ACCOUNT} is that name in environment variable style.
defaults:
  config:
    outscale:region: eu-west-2
    outscale:accessKeyId:
      environment: OSC_ACCESS_KEY_${ACCOUNT}
      secretRef: { name: "outscale-${account}", key: accessKeyId }
    outscale:secretKeyId:
      environment: OSC_SECRET_KEY_${ACCOUNT}
      secretRef: { name: "outscale-${account}", key: secretKeyId }
    backupIpRange: 192.0.2.10/32
  environment:
    PULUMI_CONFIG_PASSPHRASE:
      environment: PULUMI_CONFIG_PASSPHRASE
      secretRef: { name: pulumi, key: passphrase }

accounts:
  - name: sandbox
  - name: shop-staging
  - name: shop-production
    config:
      outscale:region: cloudgouv-eu-west-1
      backupIpRange: 198.51.100.7/32
