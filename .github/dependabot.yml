# Each pull request runs every suite, so the minor updates of each ecosystem come as one pull request.
version: 2
updates:
  - package-ecosystem: maven
    directories: [/]
    schedule: {interval: monthly}
    groups:
      minor: {update-types: [minor, patch]}
  - package-ecosystem: gomod
    directories: [/sdk-go, /sdk-go/internal/tools, /sdk-go/examples/opentelemetry, /integration-tests/linearizability]
    schedule: {interval: monthly}
    groups:
      minor: {update-types: [minor, patch]}
  - package-ecosystem: npm
    directories: [/sdk-typescript]
    schedule: {interval: monthly}
    versioning-strategy: increase-if-necessary
    groups:
      minor: {update-types: [minor, patch]}
  - package-ecosystem: pip
    directories: [/sdk-python]
    schedule: {interval: monthly}
    versioning-strategy: increase-if-necessary
    groups:
      minor: {update-types: [minor, patch]}
  - package-ecosystem: github-actions
    directories: [/]
    schedule: {interval: monthly}
    groups:
      minor: {update-types: [minor, patch]}
