global:
  checkNewVersion: false
  sendAnonymousUsage: false

entryPoints:
  web:
    address: ":8000"

providers:
  # Apply changes quickly. By default, Traefik waits 2 s between updates.
  providersThrottleDuration: 100ms
  consulCatalog:
    endpoint:
      address: 127.0.0.1:8500
    exposedByDefault: false
    # Use blocking queries instead of polling every 15 s.
    watch: true

# Connections to a dead machine hang. Time out early, so that the retry can reach another instance.
serversTransport:
  forwardingTimeouts:
    dialTimeout: 500ms
