#!/bin/sh
# Prints the living members with a role, nearest first: milliseconds, name, address.
# Usage: nearest.sh ROLE
set -eu

serf=${SERF:-serf}
members=$("$serf" members -status=alive -tag "role=${1:?usage: nearest.sh ROLE}" -format=json)

printf '%s' "$members" | jq -c '.members[]?' | while read -r member; do
  name=$(printf '%s' "$member" | jq -r .name)
  # A member chooses its own name. After "--" that cannot be taken for a flag.
  # The answer ends with "rtt: 0.321 ms". Members without a coordinate yet come last.
  answer=$("$serf" rtt -- "$name") || answer=
  milliseconds=$(printf '%s\n' "$answer" | sed -n '$s/.* rtt: \([0-9.]*\) ms$/\1/p')
  printf '%s' "$member" | jq -r --arg ms "${milliseconds:-999999}" \
    '[$ms, (.name | gsub("[[:cntrl:]]"; "?")), .addr] | join("\t")'
done | LC_ALL=C sort -n
