# Deploys the program in this folder as one stack for each account:
#   npx portcullis fleet preview fleet.yaml      from this machine, a few accounts at a time
#   npx portcullis fleet manifests fleet.yaml    for the Pulumi Kubernetes Operator
source:
  workDir: . # for this machine
  # program: program.js # a module that exports the program as a function, in place of the project's
  git: # for the operator
    repo: https://git.example.org/platform/accounts.git
    directory: examples/fleet # the folder of Pulumi.yaml in that repository
    commit: 0123456789abcdef0123456789abcdef01234567
    # branch: main # in place of commit, with rollout.canary 0
    # token: { name: git, key: token } # a Secret, for a private repository

backend: s3://example-pulumi-state?region=eu-west-2
secretsProvider: passphrase # for new stacks; or a key service, such as awskms://alias/pulumi

rollout:
  canary: 1 # deploy the first account before all others
  stopAfter: 1 # start no more accounts after this many have failed
  retries: 2 # for transient failures
  parallel: 4 # accounts at a time; the operator only uses canary

operator:
  namespace: accounts
  serviceAccount: portcullis-fleet
  # image: pulumi/pulumi:3.284.0-nonroot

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
    backupIpRange: 192.0.2.10/32 # your own address: a real account refuses this one
    # pulumi:tags: { plain: { environment: "${account}" } } # plain: not a secret, whatever its keys
  environment:
    PULUMI_CONFIG_PASSPHRASE:
      environment: PULUMI_CONFIG_PASSPHRASE # or file: passphrase.txt
      secretRef: { name: pulumi, key: passphrase }

accounts:
  - name: sandbox
  - name: shop-staging
    stack: shop-staging # the default; keep the old name here when you rename the account
  - name: shop-production
    config:
      outscale:region: cloudgouv-eu-west-1
      backupIpRange: 198.51.100.7/32
