# Previews a stack for each pull request, posts one comment with the changes or the errors, and sets the label
# `access: PROJECT/STACK` if somebody gains or loses access. Create that label first (Issues > Labels).
#
# The preview runs the pull request's code with access to the stack's state, so its author can read the private keys
# in that state. The job therefore waits for the reviewers of the environment `preview`. Create that environment before
# the first pull request (Settings > Environments), with required reviewers, and store the secrets there, not in the
# repository. OUTSCALE needs no access key here. For AWS, the provider uses the STATE_AWS_… key, which then also needs
# the rights of a preview: see docs/reference/topics/permissions.md.
# `policy-pack` is a folder in your repository, like examples/policy-pack; list its packages in package.json.
name: Preview

on:
  pull_request:

# Each job requests its own permissions.
permissions: {}

# `workflow_ref` names this file, so that its copies for other stacks do not cancel each other.
concurrency:
  group: ${{ github.workflow_ref }}-${{ github.event.pull_request.number }}
  cancel-in-progress: true

defaults:
  run:
    # Enables pipefail, so that piping the output does not hide a failed preview.
    shell: bash

jobs:
  preview:
    # A pull request from a fork gets no secrets, and its code must not run in a job that has any.
    if: github.event.pull_request.head.repo.full_name == github.repository
    environment: preview
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
      pull-requests: write
    env:
      STACK: prod
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24
      - run: npm ci --ignore-scripts --allow-git=root
      - name: Check that Portcullis is built
        run: |
          if [ ! -d node_modules/pulumi-portcullis/dist ]; then
            echo "::error::pulumi-portcullis is not built, because this job runs no install scripts. Install a release or a tarball: see its docs/start/install.md."
            exit 1
          fi
      # Only installs the CLI. Given a command, this action would comment on successful previews only.
      - uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
        with:
          pulumi-version: 3.256.0

      - name: Preview
        id: preview
        env:
          PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
          # The state backend. Pulumi Cloud needs only the token; others need a URL and their credentials.
          PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
          PULUMI_BACKEND_URL: ${{ vars.PULUMI_BACKEND_URL }}
          AWS_REGION: ${{ vars.STATE_AWS_REGION }}
          AWS_ACCESS_KEY_ID: ${{ secrets.STATE_AWS_ACCESS_KEY_ID }}
          AWS_SECRET_ACCESS_KEY: ${{ secrets.STATE_AWS_SECRET_ACCESS_KEY }}
          GOOGLE_CREDENTIALS: ${{ secrets.STATE_GOOGLE_CREDENTIALS }}
          AZURE_STORAGE_ACCOUNT: ${{ vars.STATE_AZURE_STORAGE_ACCOUNT }}
          AZURE_STORAGE_KEY: ${{ secrets.STATE_AZURE_STORAGE_KEY }}
        run: >-
          pulumi preview --stack "$STACK" --policy-pack policy-pack --color never --non-interactive 2>&1
          | tee "$RUNNER_TEMP/preview.txt"

      - name: Comment
        if: ${{ !cancelled() && steps.preview.outcome != 'skipped' }}
        env:
          GH_TOKEN: ${{ github.token }}
          OUTCOME: ${{ steps.preview.outcome }}
          PULL_REQUEST: ${{ github.event.pull_request.number }}
        run: |
          comment="$RUNNER_TEMP/comment.md"
          npx --no-install portcullis comment --stack "$STACK" --outcome "$OUTCOME" < "$RUNNER_TEMP/preview.txt" > "$comment"
          export MARKER="$(head -n 1 "$comment")"
          last="$(gh api --paginate "repos/$GITHUB_REPOSITORY/issues/$PULL_REQUEST/comments" \
            --jq '.[] | select(.user.login == "github-actions[bot]" and (.body | startswith(env.MARKER))) | .id' | tail -n 1)"
          if [ -z "$last" ] && grep -qxF -e "Nothing would change." -e "No resource would change. Pulumi does not show every change of an output." "$comment"; then
            exit 0
          fi
          if [ -n "$last" ]; then
            gh api --silent --method PATCH "repos/$GITHUB_REPOSITORY/issues/comments/$last" --field "body=@$comment"
          else
            gh api --silent --method POST "repos/$GITHUB_REPOSITORY/issues/$PULL_REQUEST/comments" --field "body=@$comment"
          fi

      - name: Label
        if: ${{ !cancelled() && steps.preview.outcome != 'skipped' }}
        env:
          GH_TOKEN: ${{ github.token }}
          OUTCOME: ${{ steps.preview.outcome }}
          PULL_REQUEST: ${{ github.event.pull_request.number }}
        run: |
          verdict="$(npx --no-install portcullis comment --stack "$STACK" --outcome "$OUTCOME" --verdict < "$RUNNER_TEMP/preview.txt")"
          changes="$(jq .changesAccess <<< "$verdict")"
          LABEL="access: $(jq -r .id <<< "$verdict")"
          # A label has at most 50 characters.
          [ "${#LABEL}" -le 50 ] || LABEL="${LABEL:0:41} $(sha256sum <<< "$LABEL" | cut -c 1-8)"
          export LABEL
          labels="repos/$GITHUB_REPOSITORY/issues/$PULL_REQUEST/labels"
          if [ "$changes" = false ]; then
            found="$(gh api --paginate "$labels" --jq '.[] | select(.name == env.LABEL) | .name')"
            [ -z "$found" ] || gh api --silent --method DELETE "$labels/$(jq -rn 'env.LABEL | @uri')"
          # `null` means that the preview cannot tell. That counts as a change, unless the job fails anyway.
          elif [ "$changes" = true ] || [ "$OUTCOME" = success ]; then
            if ! gh api --silent --method POST "$labels" --raw-field "labels[]=$LABEL"; then
              echo "::error::Could not set the label '$LABEL'. If the repository has no such label, create it."
              exit 1
            fi
          fi
