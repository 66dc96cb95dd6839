name: Nightly

# The checks that take too long for each change, and long searches with new random schedules
on:
  schedule:
    - cron: "23 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/ci.yml
    with:
      script: .ci/nightly

  simulate:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: bin/simulate --for 1h

  interleave:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: >-
          ./mvnw -B -ntp -pl src/center -am test-compile failsafe:integration-test failsafe:verify
          -Dit.test='*InterleavingsIT' -Dinterleavings=5000
