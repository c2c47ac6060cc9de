# What a pull request would change: tests, and `pulumi preview` of every committed stack. No host is changed, and none need be reachable.
#
# With the secrets PULUMI_BACKEND_URL and PULUMI_CONFIG_PASSPHRASE of a protected environment, and the keys of that backend such as AWS_ACCESS_KEY_ID,
# the stacks of the backend are compared with the state that their last `pulumi up` recorded. Pull requests from forks get no secrets: all stacks are
# compared with an empty state. The comment says which state was used. docs/previews.md says how to set this up.
name: preview

on:
  pull_request:

permissions:
  contents: read

concurrency:
  group: preview-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7
        with:
          node-version: 22
          cache: npm
      - run: npm ci
      - name: npm test (as root, which installs the packages that the tests ask for; the lab's programs would take it too long to build)
        run: sudo --preserve-env=CI env "PATH=$PATH" npm test -- --no-tools

  preview:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
      pull-requests: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7
        with:
          node-version: 22
          cache: npm
      - uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7
        with:
          pulumi-version: 3.270.0
      - run: npm ci
      # A preview downloads missing charts too, but only warns if that fails, and then shows what they install as deleted.
      - run: npm run charts
      - name: pulumi preview of every stack
        env:
          PULUMI_BACKEND_URL: ${{ secrets.PULUMI_BACKEND_URL }}
          PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
        run: bash .github/preview.sh "$RUNNER_TEMP/preview.md"
      - name: summary and comment
        if: always()
        env:
          GH_TOKEN: ${{ github.token }}
          URL: ${{ github.event.pull_request.html_url }}
        run: |
          report=$RUNNER_TEMP/preview.md
          [ -e "$report" ] || exit 0
          cat "$report" >>"$GITHUB_STEP_SUMMARY"
          # A fork's token may not write: the summary is there in any case.
          gh pr comment "$URL" --edit-last --body-file "$report" || gh pr comment "$URL" --body-file "$report" || echo "no comment could be written"
