# Previews a pull request when a maintainer comments `/preview COMMIT`. It posts one comment with the changes or the
# errors, sets the commit's status `preview: PROJECT/STACK`, and sets the label `access: PROJECT/STACK` if somebody
# gains or loses access. For the role, the secret and the label, see docs/start/pull-requests.md.
#
# Keep the stack's secrets out of the repository's secrets, which a workflow of any branch can read.
# `policy-pack` is a folder in your repository, like examples/policy-pack; list its packages in package.json.

# The role trusts this name.
name: Preview

# Both events run this file as the default branch has it, and neither may write to the cache. `workflow_dispatch` may.
on: # zizmor: ignore[dangerous-triggers] `pull_request_target` only starts a job that checks nothing out.
  issue_comment:
    types: [created]
  pull_request_target:

env:
  PROJECT: accounts
  STACK: prod
  ROLE: arn:aws:iam::123456789012:role/preview
  AWS_REGION: eu-west-3
  SECRET: pulumi-preview
  PULL_REQUEST: ${{ github.event.issue.number || github.event.pull_request.number }}

# Each job requests its own permissions.
permissions: {}

defaults:
  run:
    # Enables pipefail, so that piping the output does not hide a failed preview.
    shell: bash

jobs:
  push:
    name: Ask for a preview
    if: github.event_name == 'pull_request_target'
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      pull-requests: write
      statuses: write
    steps:
      - name: Withdraw the result
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          commit="$(gh api "repos/$GITHUB_REPOSITORY/pulls/$PULL_REQUEST" --jq .head.sha)"
          gh api --silent "repos/$GITHUB_REPOSITORY/statuses/$commit" --raw-field state=pending \
            --raw-field "context=preview: $PROJECT/$STACK" --raw-field "description=Read the code, then comment: /preview $commit"
          export MARKER="<!-- portcullis preview: $PROJECT/$STACK -->" CURRENT="Commit $commit"
          last="$(gh api --paginate "repos/$GITHUB_REPOSITORY/issues/$PULL_REQUEST/comments" \
            --jq '.[] | select(.user.login == "github-actions[bot]" and (.body | startswith(env.MARKER)))
              | select(.body | startswith(env.MARKER + "\n\n" + env.CURRENT) | not) | .id' | tail -n 1)"
          [ -z "$last" ] || gh api --silent --method PATCH "repos/$GITHUB_REPOSITORY/issues/comments/$last" --raw-field "body=$MARKER

          ### Preview of \`$PROJECT/$STACK\`: out of date

          The pull request has moved to $commit. A maintainer can read its code, and comment \`/preview $commit\`."

  request:
    name: Check the request
    if: github.event.issue.pull_request && startsWith(github.event.comment.body, '/preview')
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      pull-requests: write
      statuses: write
    outputs:
      commit: ${{ steps.request.outputs.commit }}
    steps:
      - name: Check the request
        id: request
        env:
          GH_TOKEN: ${{ github.token }}
          AUTHOR: ${{ github.event.comment.user.login }}
          BODY: ${{ github.event.comment.body }}
          DEFAULT_BRANCH: ${{ github.event.repository.default_branch }}
        run: |
          role="$(gh api "repos/$GITHUB_REPOSITORY/collaborators/$AUTHOR/permission" --jq .role_name)"
          if [ "$role" != admin ] && [ "$role" != maintain ]; then
            echo "::error::A preview needs the role Maintain or Admin. Ask a maintainer to start it."
            exit 1
          fi
          refuse() {
            gh api --silent "repos/$GITHUB_REPOSITORY/issues/$PULL_REQUEST/comments" --raw-field "body=No preview was started. $1"
            echo "::error::$1"
            exit 1
          }
          # An author can make a second commit with the same short hash.
          [[ "$BODY" =~ ^/preview\ +([0-9a-f]{40})[[:space:]]*$ ]] ||
            refuse "Comment \`/preview\` and all 40 characters of the commit that you have read, and nothing else."
          commit="${BASH_REMATCH[1]}"
          pull="$(gh api "repos/$GITHUB_REPOSITORY/pulls/$PULL_REQUEST")"
          [ "$(jq -r .head.sha <<< "$pull")" = "$commit" ] ||
            refuse "$commit is not this pull request's latest commit. Read what was pushed since, and name the latest."
          # Against another branch, the diff that the maintainer has read would leave out that branch's code.
          [ "$(jq -r .base.ref <<< "$pull")" = "$DEFAULT_BRANCH" ] ||
            refuse "Change this pull request's base to the default branch, and read its diff again."
          gh api --silent "repos/$GITHUB_REPOSITORY/statuses/$commit" --raw-field state=pending \
            --raw-field "context=preview: $PROJECT/$STACK" --raw-field "description=Started" \
            --raw-field "target_url=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/actions/runs/$GITHUB_RUN_ID"
          echo "commit=$commit" >> "$GITHUB_OUTPUT"

  # This job's ID tokens name the default branch, which a deploying role may trust. So the pull request's code only runs
  # in a container that has a copy of the files, and none of the runner's tokens. Mount nothing into it, and run
  # nothing from the checkout outside it.
  program:
    name: Run the program
    needs: request
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
      id-token: write
    steps:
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
      # Only installs the CLI. Given a command, this action would run the program outside the container.
      - uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
        with:
          pulumi-version: 3.284.0
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          ref: ${{ needs.request.outputs.commit }}
          fetch-depth: 0
          persist-credentials: false
      # A branch that is behind would seem to undo what was deployed since.
      - name: Merge the default branch
        run: git -c user.name=preview -c user.email=preview@example.org merge --no-edit "$GITHUB_SHA"
      - name: Install
        run: |
          docker run --detach --name program --workdir /project node:26 sleep infinity
          docker cp "$(dirname "$(command -v pulumi)")/." program:/usr/local/bin
          docker cp . program:/project
          docker exec program npm ci --ignore-scripts --allow-git=root
          if ! docker exec program test -d node_modules/pulumi-portcullis/dist; then
            echo "::error::pulumi-portcullis is not built, because this job runs no install scripts. Install a tarball: see its docs/start/install.md."
            exit 1
          fi
      # The plan has the resources. The log of events adds the policy violations and the stack's outputs.
      - name: Preview
        run: >-
          docker exec --env-file <(env | grep -e ^CI= -e ^AWS_) --env-file "$RUNNER_TEMP/secret.env" program
          sh -c 'events="$(mktemp)"; PULUMI_DEBUG_COMMANDS=true
          pulumi preview --stack "$0" --policy-pack policy-pack --json --show-sames --event-log "$events" --non-interactive;
          status=$?; cat "$events"; exit $status' "$STACK" 2>&1
          | tee "$RUNNER_TEMP/preview.txt"
      - name: Explain a missing preview
        if: failure()
        run: |
          [ -f "$RUNNER_TEMP/preview.txt" ] ||
            echo "error: The job failed before the preview. See its log." > "$RUNNER_TEMP/preview.txt"
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        if: ${{ !cancelled() }}
        with:
          name: preview
          path: ${{ runner.temp }}/preview.txt
          overwrite: true
          retention-days: 1

  # Runs only the default branch's code. The program's output chooses neither the commit nor the stack that it is for.
  report:
    name: Post the result
    needs: [request, program]
    if: ${{ !cancelled() && needs.request.result == 'success' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: read
      pull-requests: write
      statuses: write
    env:
      COMMIT: ${{ needs.request.outputs.commit }}
      OUTCOME: ${{ needs.program.result == 'success' && 'success' || 'failure' }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          package-manager-cache: false
      - run: npm ci --ignore-scripts --allow-git=root
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: preview
          path: ${{ runner.temp }}

      - name: Read the preview
        run: |
          comment() { npx --no-install portcullis comment --stack "$STACK" --outcome "$OUTCOME" "$@" < "$RUNNER_TEMP/preview.txt"; }
          comment --verdict > "$RUNNER_TEMP/verdict.json"
          if ! jq -e '.id == env.PROJECT + "/" + env.STACK or .id == env.STACK' "$RUNNER_TEMP/verdict.json" > /dev/null; then
            echo "::error::The preview is not of the project $PROJECT. Set PROJECT in this workflow to the name in Pulumi.yaml."
            exit 1
          fi
          {
            echo "<!-- portcullis preview: $PROJECT/$STACK -->"
            echo
            echo "Commit $COMMIT, merged with $GITHUB_SHA. This says nothing about later commits."
            comment | tail -n +2
          } > "$RUNNER_TEMP/comment.md"

      - name: Check for a later push
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          latest="$(gh api "repos/$GITHUB_REPOSITORY/pulls/$PULL_REQUEST" --jq .head.sha)"
          if [ "$latest" != "$COMMIT" ]; then
            echo "::error::The pull request has moved to $latest. Read its code, and start another preview."
            exit 1
          fi

      - name: Comment
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          comment="$RUNNER_TEMP/comment.md"
          export MARKER="<!-- portcullis preview: $PROJECT/$STACK -->"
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
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          changes="$(jq .changesAccess "$RUNNER_TEMP/verdict.json")"
          LABEL="access: $PROJECT/$STACK"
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

      # GitHub counts a skipped job as a success, so the result is a status, which only this step can turn green.
      - name: Set the status
        if: ${{ !cancelled() }}
        env:
          GH_TOKEN: ${{ github.token }}
          POSTED: ${{ job.status }}
        run: |
          verdict=failed
          [ "$POSTED" != success ] || verdict="$(jq -r .verdict "$RUNNER_TEMP/verdict.json")"
          state=failure
          [ "$verdict" != passed ] || state=success
          gh api --silent "repos/$GITHUB_REPOSITORY/statuses/$COMMIT" --raw-field "state=$state" \
            --raw-field "context=preview: $PROJECT/$STACK" --raw-field "description=$verdict" \
            --raw-field "target_url=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/actions/runs/$GITHUB_RUN_ID"
