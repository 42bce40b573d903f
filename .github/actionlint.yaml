# actionlint 1.7.12 does not know this label of GitHub's own runners.
self-hosted-runner:
  labels: [ubuntu-26.04]
