global:
  checkNewVersion: false
  sendAnonymousUsage: false

entryPoints:
  web:
    address: ":8000"

providers:
  # By default Traefik waits 2 s after one change before it applies the next.
  providersThrottleDuration: 100ms
  consulCatalog:
    endpoint:
      address: 127.0.0.1:8500
    exposedByDefault: false
    # Without it Traefik asks every 15 s.
    watch: true

# A dead machine does not answer at all. Give up early, so that the retry has time for another one.
serversTransport:
  forwardingTimeouts:
    dialTimeout: 500ms
