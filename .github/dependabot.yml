# Test fixtures and benchmark peers pin the versions that they check, so they are not listed.
version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      # Pekko's modules depend on each other's internals, so they are updated together.
      pekko:
        patterns: ["org.apache.pekko:*"]
      java:
        exclude-patterns: ["org.apache.pekko:*"]
        update-types: [minor, patch]

  - package-ecosystem: npm
    directories: [/http-api/console, /sdk/typescript, /examples/support-chat]
    schedule:
      interval: weekly
    groups:
      javascript:
        update-types: [minor, patch]

  - package-ecosystem: pip
    directory: /sdk/python
    versioning-strategy: increase-if-necessary
    schedule:
      interval: weekly

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
