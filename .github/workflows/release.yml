name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  # The release check takes longer than a job may, so the tag's message carries its record.
  record:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v5
        with:
          # Without an explicit ref, the action replaces an annotated tag with a lightweight one.
          ref: ${{ github.ref }}
          persist-credentials: false
      - name: Require the version of the POM and a complete record of this commit
        env:
          REGISTRY: ${{ vars.RELEASE_REGISTRY }}
        run: |
          version=${GITHUB_REF_NAME#v}
          test "$(./signalbox version | cut -d ' ' -f 2)" = "$version"
          mkdir out
          git tag --list --format='%(contents:body)' "$GITHUB_REF_NAME" >"out/signalbox-$version-checks.json"
          jq --exit-status --slurp --arg commit "$(git rev-parse HEAD)" \
            '.[0] | .commit == $commit and (.stages | length > 0 and all(.state == "passed" or .state == "flaky"))' out/*.json
          [ -z "$REGISTRY" ] || sed -i "s|^  repository: signalbox\$|  repository: $REGISTRY/signalbox|" deploy/helm/signalbox/values.yaml
          helm package deploy/helm/signalbox --destination out
          mv "out/signalbox-$version.tgz" "out/signalbox-chart-$version.tgz"
      - uses: actions/upload-artifact@v6
        with:
          name: files-common
          path: out/*

  build:
    needs: record
    strategy:
      matrix:
        include:
          - { runner: ubuntu-24.04, platform: linux-x86_64 }
          - { runner: ubuntu-24.04-arm, platform: linux-aarch64 }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    env:
      PLATFORM: ${{ matrix.platform }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - name: Build the archive, its optional parts and the SDKs
        run: |
          JAVA_HOME=$(scripts/download jdk "$PLATFORM") ./signalbox package --platform "$PLATFORM"
          built=target/distribution/signalbox-${GITHUB_REF_NAME#v}-$PLATFORM
          mkdir out
          cp "$built.tar.gz" "$built.cdx.json" target/distribution/parts/*.tar.gz out/
          [ "$PLATFORM" != linux-x86_64 ] || cp "$built"/sdk/signalbox-* out/
          deploy/distribution/pack-pypi-wheel "$built/sdk/python" pypi
      - name: Build the image, and run the demo in it
        run: |
          docker build --file deploy/Containerfile --tag "signalbox:$PLATFORM" .
          docker run --rm --network none --read-only --tmpfs /tmp:exec --user 12345:12345 --cap-drop ALL \
            --entrypoint /opt/signalbox/signalbox "signalbox:$PLATFORM" demo --approve
          docker save --output "image-$PLATFORM.tar" "signalbox:$PLATFORM"
      - uses: actions/upload-artifact@v6
        with:
          name: files-${{ matrix.platform }}
          path: out/*
      - if: matrix.platform == 'linux-x86_64'
        uses: actions/upload-artifact@v6
        with:
          name: pypi
          path: pypi/*
      - uses: actions/upload-artifact@v6
        with:
          name: image-${{ matrix.platform }}
          path: image-*.tar

  publish:
    needs: build
    # The owner sets this variable after adding the credentials.
    if: vars.RELEASE_REGISTRY != ''
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    environment: release
    permissions:
      contents: write
      id-token: write
    env:
      REGISTRY: ${{ vars.RELEASE_REGISTRY }}
    steps:
      - name: Require the registry's login, so that no release is published in part
        if: env.COMPLETE != 'true'
        env:
          COMPLETE: ${{ secrets.REGISTRY_USER && secrets.REGISTRY_PASSWORD && 'true' }}
        run: |
          echo "Add the secrets that docs/contributing/releasing.md lists to the environment release."
          exit 1
      - uses: actions/download-artifact@v6
        with:
          pattern: files-*
          path: files
          merge-multiple: true
      - uses: actions/download-artifact@v6
        with:
          pattern: image-*
          merge-multiple: true
      - uses: actions/download-artifact@v6
        with:
          name: pypi
          path: pypi
      # The SDKs come first, because only an upload shows whether a registry trusts this workflow.
      - name: Publish the Python SDK
        uses: pypa/gh-action-pypi-publish@release/v1
        with:
          packages-dir: pypi
          skip-existing: true
      # Trusted publishing needs npm 11.5.1 or newer, which comes with this version.
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - name: Publish the TypeScript SDK
        run: |
          tar -xf files/signalbox-npm-*.tgz
          cd package
          # npm refuses a package that does not name the repository that publishes it.
          npm pkg set repository.type=git "repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
          npm pkg delete scripts
          npm view "signalbox@${GITHUB_REF_NAME#v}" version | grep . || npm publish
      - name: Push the image and the chart
        env:
          REGISTRY_USER: ${{ secrets.REGISTRY_USER }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
        run: |
          image=$REGISTRY/signalbox:${GITHUB_REF_NAME#v}
          docker login --username "$REGISTRY_USER" --password-stdin "${REGISTRY%%/*}" <<<"$REGISTRY_PASSWORD"
          for platform in linux-x86_64 linux-aarch64; do
            docker load --input "image-$platform.tar"
            docker tag "signalbox:$platform" "$image-$platform"
            docker push "$image-$platform"
          done
          docker buildx imagetools create --tag "$image" "$image-linux-x86_64" "$image-linux-aarch64"
          helm push files/signalbox-chart-*.tgz "oci://$REGISTRY/charts"
      - name: Create the release
        working-directory: files
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          sha256sum signalbox-* >SHA256SUMS
          version=${GITHUB_REF_NAME#v}
          notes=$GITHUB_SERVER_URL/$GH_REPO/blob/$GITHUB_REF_NAME/docs/releases/${version%.*}.md
          gh release create "$GITHUB_REF_NAME" --verify-tag --notes "Read the [release notes]($notes) before you upgrade." ./*
