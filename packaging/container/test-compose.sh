#!/bin/sh
# packaging/container/test-compose.sh COMMAND...: tests compose.yaml with `podman-compose` or
# `docker compose`. Needs the image `serf`, curl, and a free port 8373.
set -eu
SERF_READ_TOKEN=$(openssl rand -hex 32)
export SERF_READ_TOKEN
command=${*:?pass the Compose command}
compose() {
  $command --project-name "serf-test-$$" --file "$(dirname -- "$0")/compose.yaml" "$@"
}
# expect_count COUNT PATTERN PATH: waits until the response contains the pattern COUNT times.
expect_count() {
  for _ in $(seq 90); do
    body=$(curl --silent --max-time 5 --header "Authorization: Bearer $SERF_READ_TOKEN" "http://127.0.0.1:8373$3" || true)
    if [ "$(echo "$body" | tr -d " " | grep -o "$2" | grep -c .)" = "$1" ]; then
      echo "ok: $3 has $1 of $2"
      return
    fi
    sleep 1
  done
  echo "FAILED: expected $1 of $2 in $3, got $body"
  exit 1
}

trap 'compose down' EXIT
compose up --detach
expect_count 3 '"status":"alive"' /v1/members
expect_count 1 '<title>' /ui/
expect_count 1 '"usable":1' /v1/services
compose stop web
expect_count 1 '"usable":0' /v1/services
