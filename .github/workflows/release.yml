name: Release

# Publishes a tag such as v1.2.3; see "Release" in CONTRIBUTING.md. Each destination has a job, so that you can re-run it alone
on:
  push:
    tags: ["v[0-9]*"]

permissions: {}

env:
  CENTRAL: https://central.sonatype.com/api/v1/publisher

defaults:
  run:
    shell: bash

jobs:
  test:
    permissions:
      contents: read
    uses: ./.github/workflows/ci.yml
    with:
      script: .ci/run

  stage:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
    steps:
      - name: Check that the token for Maven Central is set
        env:
          COMPLETE: ${{ secrets.CENTRAL_USERNAME != '' && secrets.CENTRAL_PASSWORD != '' }}
        run: |
          if [ "$COMPLETE" != true ]; then
            echo '::error::The secret CENTRAL_USERNAME or CENTRAL_PASSWORD is missing; see "Release" in CONTRIBUTING.md'
            exit 1
          fi
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      # No cache, so that no file of another run gets signed
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - run: bin/release "${GITHUB_REF_NAME#v}"
        env:
          RELEASE_REPOSITORY: ${{ github.server_url }}/${{ github.repository }}
          RELEASE_NAMESPACE: ${{ vars.RELEASE_NAMESPACE }}
          RELEASE_DEVELOPER: ${{ vars.RELEASE_DEVELOPER }}
          RELEASE_CONTACT: ${{ vars.RELEASE_CONTACT }}
          RELEASE_KEY: ${{ secrets.RELEASE_KEY }}
          RELEASE_PASSPHRASE: ${{ secrets.RELEASE_PASSPHRASE }}
      - if: failure() && hashFiles('target/release.log') != ''
        run: cat target/release.log
      - name: Build the image from the staged jar
        run: |
          version=${GITHUB_REF_NAME#v}
          mv "target/release/$version" target/staged
          cp target/staged/dispatch-center-*.jar target/dispatch.jar
          docker build --tag dispatch --build-arg JAR=built --build-arg "VERSION=$version" \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" .
          docker save --output target/staged/image.tar dispatch
      - uses: actions/upload-artifact@v7
        with:
          name: staged
          path: target/staged
          if-no-files-found: error

  # Comes first, because Maven Central validates a release and may refuse it
  upload:
    needs: [test, stage]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    outputs:
      id: ${{ steps.upload.outputs.id }}
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: staged
      - name: Upload the starter
        id: upload
        env:
          CREDENTIALS: ${{ secrets.CENTRAL_USERNAME }}:${{ secrets.CENTRAL_PASSWORD }}
        run: |
          curl -sS --fail-with-body -H "Authorization: Bearer $(printf %s "$CREDENTIALS" | base64 --wrap 0)" \
            --form bundle=@maven-central.zip "$CENTRAL/upload?name=dispatch-$GITHUB_REF_NAME&publishingType=AUTOMATIC" | tee id
          echo "id=$(<id)" >>"$GITHUB_OUTPUT"

  # A job of its own, because a re-run must not upload a published version again
  central:
    needs: upload
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - name: Wait until Maven Central has accepted the release
        env:
          CREDENTIALS: ${{ secrets.CENTRAL_USERNAME }}:${{ secrets.CENTRAL_PASSWORD }}
          ID: ${{ needs.upload.outputs.id }}
        run: |
          while sleep 10; do
            curl -sS --fail -H "Authorization: Bearer $(printf %s "$CREDENTIALS" | base64 --wrap 0)" \
              --retry 8 --retry-all-errors -X POST -o answer "$CENTRAL/status?id=$ID"
            jq -c . answer
            case $(jq -r .deploymentState answer) in
              PUBLISHING | PUBLISHED) break ;;
              PENDING | VALIDATING | VALIDATED) ;;
              FAILED)
                echo '::error::Maven Central has refused the release; fix the cause, and re-run all jobs'
                exit 1
                ;;
              *) exit 1 ;;
            esac
          done

  image:
    needs: central
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      packages: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: staged
      - name: Publish the image
        env:
          TOKEN: ${{ github.token }}
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}
          docker load --input image.tar
          docker tag dispatch "$image"
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          docker push "$image"

  jar:
    needs: central
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: staged
      - name: Publish the jar of the center
        env:
          GH_TOKEN: ${{ github.token }}
          PRERELEASE: ${{ contains(github.ref_name, '-') }}
        run: >-
          gh release create "$GITHUB_REF_NAME" dispatch-center-* --repo "$GITHUB_REPOSITORY" --verify-tag --prerelease="$PRERELEASE"
          --notes "See the [changelog]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/CHANGELOG.md)."
