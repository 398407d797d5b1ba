#!/usr/bin/env bash
# Saves the images that node.sh loads: Flotilla's as flotilla:node, and one that only waits, in place of Kubernetes' pause image.
# Usage: images.sh FLOTILLA_IMAGE FILE
set -euo pipefail
docker tag "$1" flotilla:node
docker build --network none --tag flotilla-pause:test - <<'END'
FROM flotilla:node
ENTRYPOINT ["tail", "-f", "/dev/null"]
END
docker save --output "$2" flotilla:node flotilla-pause:test
