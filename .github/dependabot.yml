version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /bench]
    schedule: { interval: weekly }
    # The first group that matches takes the dependency; the rest come one by one
    groups:
      spring: { patterns: ["org.springframework*", "org.springdoc:*"] }
      hazelcast: { patterns: ["com.hazelcast:*"] }
      web: { patterns: ["org.webjars*"] }
      tests:
        patterns:
          - "com.tngtech.archunit:*"
          - "org.seleniumhq.selenium:*"
          - "com.deque.html.axe-core:*"
          - "io.kubernetes:*"
          - "org.junit*"
          - "org.assertj:*"
      build:
        patterns:
          - "org.apache.maven.plugins:*"
          - "org.cyclonedx:*"
          - "com.diffplug.spotless:*"
          - "com.palantir.javaformat:*"
          - "com.uber.nullaway:*"
      bench: { patterns: ["org.apache.pekko:*", "tools.jackson*", "com.fasterxml.jackson*"] }
    ignore:
      # Users would need a full stop; see "Take a new Hazelcast" in CONTRIBUTING.md
      - dependency-name: com.hazelcast:*
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
  - package-ecosystem: docker
    directory: /
    schedule: { interval: weekly }
  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: weekly }
    groups:
      actions: { patterns: ["*"] }
