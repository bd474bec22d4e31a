#!/bin/sh
# Runs on every candidate when the membership changes.
# The leader is the alive candidate whose name sorts first.
set -eu

serf=${SERF:-serf}
candidates=$("$serf" members -status=alive -tag candidate=yes -format=json)
leads=$(printf '%s' "$candidates" | jq '[.members[]?.name] | min == env.SERF_SELF_NAME')

if [ "$leads" = true ]; then
  [ "${SERF_TAG_LEADER:-}" = yes ] || "$serf" tags -set leader=yes
else
  [ -z "${SERF_TAG_LEADER:-}" ] || "$serf" tags -delete leader
fi
