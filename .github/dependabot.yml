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
      # Later versions do not run on JDK 17.
      - dependency-name: "com.google.errorprone:*"

  # Dependabot skips an image that a build argument names. Those tags float, so `docker build --pull` gets their fixes.
  - package-ecosystem: docker
    directory: /
    schedule:
      interval: weekly

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
    groups:
      actions:
        patterns: ["*"]
