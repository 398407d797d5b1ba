version: 2
updates:
  # The root's modules only: itests/programs and bench/kafka hold chosen versions of other systems.
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      patches:
        update-types: [patch]
    ignore:
      # The version under test changes together with the protocol.
      - dependency-name: "org.apache.kafka:*"
      # Version 3 needs Jackson 3.
      - dependency-name: "com.networknt:json-schema-validator"
        update-types: [version-update:semver-major]

  # The image's bases, in base-images.Dockerfile.
  - package-ecosystem: docker
    directory: /.github
    schedule:
      interval: weekly

  - package-ecosystem: github-actions
    directories: [/, /.github/actions/toolchain]
    schedule:
      interval: weekly
    groups:
      actions:
        patterns: ["*"]
