#!/bin/sh
# Runs on every web server when the event "deploy" arrives. Its payload is the version.
# The servers take turns, in the order of their names, and a server that dies does not stop the rest.
set -eu

serf=${SERF:-serf}
install=${INSTALL:-./install.sh}
read -r version || [ -n "$version" ]

# The value of one of this member's tags; empty if it has none.
own_tag() {
  info=$("$serf" info -format=json)
  printf '%s' "$info" | jq -r --arg tag "$1" '.tags[$tag] // ""'
}

# Whether this is the first living web server that does not run the version yet.
is_next() {
  # Without its agent, this script would wait for ever.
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

# A drain that somebody else has begun stays as it is.
reason=$(own_tag serf.drain.web)
"$serf" drain -service=web -reason="${reason:=deployment}" -wait="${DRAIN_WAIT:-10s}"
"$install" "$version"

# The check needs two runs to notice a version that does not work.
sleep "${CHECK_SECONDS:-3}"
tries=60
while :; do
  announced=$(own_tag service.web)
  [ "${announced#*:}" = critical ] || break
  [ $((tries -= 1)) -gt 0 ] || { echo "web does not pass its check with $version"; exit 1; }
  sleep 1
done

[ "$reason" != deployment ] || "$serf" drain -off -service=web
"$serf" tags -set "version=$version"
