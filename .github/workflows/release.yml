# Builds a release for a tag such as v1.2.3. Publishes nothing until the owner sets the variables that CONTRIBUTING.md names.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  ci:
    uses: ./.github/workflows/ci.yml

  full-suite:
    uses: ./.github/workflows/full.yml

  release:
    needs: [ci, full-suite]
    permissions:
      contents: write
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    env:
      IMAGE: ${{ vars.RELEASE_IMAGE }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - name: Check that the tag names the version
        run: |
          grep -Fx "  <version>${GITHUB_REF_NAME#v}</version>" pom.xml
          echo "VERSION=${GITHUB_REF_NAME#v}" >>"$GITHUB_ENV"
      - run: bin/release
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: target/release
      - uses: docker/setup-qemu-action@v3
      - uses: docker/setup-buildx-action@v3
      - name: Log in to the image's registry
        if: env.IMAGE != ''
        env:
          REGISTRY_USER: ${{ secrets.REGISTRY_USER }}
          REGISTRY_TOKEN: ${{ secrets.REGISTRY_TOKEN }}
        run: docker login "${IMAGE%%/*}" --username "$REGISTRY_USER" --password-stdin <<<"$REGISTRY_TOKEN"
      - name: Build the image from the archive
        run: |
          tar -C target -xzf "target/release/flotilla-$VERSION.tar.gz"
          docker buildx build --platform linux/amd64,linux/arm64 --build-arg BUILD_IMAGE=eclipse-temurin:25-jre \
            --tag "${IMAGE:-flotilla}:$VERSION" ${IMAGE:+--push} "target/flotilla-$VERSION"
      - name: Publish the files
        if: vars.RELEASE_PUBLISH == 'true'
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file "target/release/flotilla-$VERSION-notes.md" target/release/*
