#!/bin/sh
# Lists the alive members with a given role, nearest first. Columns: RTT in ms, name, address.
# Usage: nearest.sh ROLE
set -eu

serf=${SERF:-serf}
members=$("$serf" members -status=alive -tag "role=${1:?usage: nearest.sh ROLE}" -format=json)

printf '%s' "$members" | jq -c '.members[]?' | while read -r member; do
  name=$(printf '%s' "$member" | jq -r .name)
  # Member names are untrusted, so "--" stops a name from being parsed as a flag.
  # The output ends with "rtt: 0.321 ms". Members that have no coordinate yet are sorted last.
  answer=$("$serf" rtt -- "$name") || answer=
  milliseconds=$(printf '%s\n' "$answer" | sed -n '$s/.* rtt: \([0-9.]*\) ms$/\1/p')
  printf '%s' "$member" | jq -r --arg ms "${milliseconds:-999999}" \
    '[$ms, (.name | gsub("[[:cntrl:]]"; "?")), .addr] | join("\t")'
done | LC_ALL=C sort -n
