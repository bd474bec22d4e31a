# Three agents, a web server with a health check, and the dashboard. Build the image `serf` first.
#
#   export SERF_READ_TOKEN="$(openssl rand -hex 32)"
#   podman-compose --file packaging/container/compose.yaml up --detach
#
# `docker compose` takes the same arguments.
# Open http://127.0.0.1:8373/ui/ and enter the token. Stop the service `web` to see its check fail.
x-agent: &agent
  image: serf
  # Covers a graceful leave and its event handlers.
  stop_grace_period: 30s

services:
  serf-1:
    <<: *agent
    command:
      - agent
      - -node=serf-1
      - -retry-join=serf-2
      - -retry-join=serf-3
      - -retry-interval=2s
      - -http-addr=0.0.0.0:8373
      - -http-read-token=${SERF_READ_TOKEN:?set SERF_READ_TOKEN to a random token for the dashboard}
    ports:
      - 127.0.0.1:8373:8373

  serf-2:
    <<: *agent
    command: agent -node=serf-2 -retry-join=serf-1 -retry-join=serf-3 -retry-interval=2s

  serf-3:
    <<: *agent
    command: agent -node=serf-3 -retry-join=serf-1 -retry-join=serf-2 -retry-interval=2s -config-file=/etc/serf/web.json
    volumes:
      - ./compose-web.json:/etc/serf/web.json:ro,z

  web:
    image: docker.io/library/busybox:stable
    command: [sh, -c, "echo hello >/tmp/index.html && exec httpd -f -p 8080 -h /tmp"]
    init: true
