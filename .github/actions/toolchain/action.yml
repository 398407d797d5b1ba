name: Toolchain
description: Puts Java 25, Maven 3.10 and Node.js 26 on the PATH.

inputs:
  cache:
    description: Set it to "maven" to keep the local repository between runs.
    default: ""

runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: 25
        cache: ${{ inputs.cache }}
    - uses: actions/setup-node@v6
      with:
        node-version: 26
    # The machine's own Maven may be too old for the build, but it can fetch its successor.
    - shell: bash
      working-directory: ${{ runner.temp }}
      env:
        VERSION: 3.10.3
      run: |
        mvn -B -ntp -q org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy \
          "-Dartifact=org.apache.maven:apache-maven:$VERSION:tar.gz:bin" -DoutputDirectory=.
        tar -xzf "apache-maven-$VERSION-bin.tar.gz"
        echo "$RUNNER_TEMP/apache-maven-$VERSION/bin" >>"$GITHUB_PATH"
