#!/bin/sh
# Handles the "deploy" event on every web server. The payload is the version to install.
# Servers take turns in name order, and failed servers are skipped.
set -eu

serf=${SERF:-serf}
install=${INSTALL:-./install.sh}
read -r version || [ -n "$version" ]

# Prints the value of one of this member's tags, or an empty line if the tag is not set.
own_tag() {
  info=$("$serf" info -format=json)
  printf '%s' "$info" | jq -r --arg tag "$1" '.tags[$tag] // ""'
}

# Succeeds if this is the first alive web server, by name, that still needs the new version.
is_next() {
  # Exit if the agent is unreachable, rather than waiting forever.
  services=$("$serf" services -format=json) || exit 1
  next=$(printf '%s' "$services" | jq --arg version "$version" '
    [.services[] | select(.name == "web") | .instances[]
      | select(.state != "failed" and .state != "left" and .tags.version != $version) | .name]
    | min == env.SERF_SELF_NAME')
  [ "$next" = true ]
}

installed=$(own_tag version)
[ "$installed" != "$version" ] || exit 0
until is_next; do sleep 1; done

# If the service is already drained for another reason, leave that drain in place.
reason=$(own_tag serf.drain.web)
"$serf" drain -service=web -reason="${reason:=deployment}" -wait="${DRAIN_WAIT:-10s}"
"$install" "$version"

# The health check must run twice before it marks a broken version as critical.
sleep "${CHECK_SECONDS:-3}"
tries=60
while :; do
  announced=$(own_tag service.web)
  [ "${announced#*:}" = critical ] || break
  [ $((tries -= 1)) -gt 0 ] || { echo "web is failing its health check on $version"; exit 1; }
  sleep 1
done

[ "$reason" != deployment ] || "$serf" drain -off -service=web
"$serf" tags -set "version=$version"
