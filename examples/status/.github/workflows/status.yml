# Fails every morning on which something in a stack needs attention, or is unknown. The run's summary has the report.
#
# The job only reads the stack's state, and does not decrypt it: it needs neither the passphrase nor any credential of
# the accounts. Its role trusts only the default branch, because a workflow of any branch can read the repository's
# secrets. For the role and the secret, see examples/status/README.md.
# GitHub tells whoever last changed the `cron` line of a failed run. In a public repository, it stops a schedule after
# 60 days without activity.

# The role trusts this name.
name: Status

on:
  schedule:
    - cron: "17 6 * * *"
  workflow_dispatch:

permissions:
  contents: read
  id-token: write

defaults:
  run:
    # Enables pipefail, so that piping the report does not hide its exit code.
    shell: bash

jobs:
  status:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    env:
      STACK: prod
      ROLE: arn:aws:iam::123456789012:role/status
      AWS_REGION: eu-west-3
      SECRET: pulumi-status
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          package-manager-cache: false
      # Without install scripts, Portcullis must come from a tarball: see its docs/start/install.md.
      - run: npm ci --ignore-scripts --allow-git=root
      - uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
        with:
          pulumi-version: 3.284.0
      - uses: aws-actions/configure-aws-credentials@e6de054238d6b7531b4efff3b6587d9aade6a06c # v6.2.3
        with:
          role-to-assume: ${{ env.ROLE }}
          aws-region: ${{ env.AWS_REGION }}
      - name: Read the secret
        run: |
          aws secretsmanager get-secret-value --secret-id "$SECRET" --query SecretString --output text |
            tr -d '\r' > "$RUNNER_TEMP/secret.env"
          # Another line would be quoted in an error message.
          if grep -qvE '^([A-Za-z_][A-Za-z0-9_]*=|$)' "$RUNNER_TEMP/secret.env"; then
            echo "::error::Each line of the secret must be NAME=value. Store it again as plain text, with each value on one line."
            exit 1
          fi
          sed -n 's/%/%25/g; s/^[^=]*=\(.\)/::add-mask::\1/p' "$RUNNER_TEMP/secret.env"

      - name: Status
        # Indented lines are a code block in the summary's Markdown.
        run: |
          while IFS= read -r line; do
            [ -z "$line" ] || export "${line?}"
          done < "$RUNNER_TEMP/secret.env"
          pulumi stack export --stack "$STACK" |
            npx --no-install portcullis status --state - --within 30d |
            sed 's/^/    /' | tee -a "$GITHUB_STEP_SUMMARY"
