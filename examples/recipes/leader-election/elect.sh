#!/bin/sh
# Runs on every candidate when the membership changes.
# The leader is the alive candidate whose name sorts first.
set -eu

serf=${SERF:-serf}
# An inherited address could make this script tag another member. Only HashiCorp Serf needs one.
[ -z "${SERF_SELF_RPC_ADDR:-}" ] || unset SERF_RPC_ADDR
candidates=$("$serf" members -status=alive -tag candidate=yes -format=json)
leads=$(printf '%s' "$candidates" | jq '[.members[]?.name] | min == env.SERF_SELF_NAME')

if [ "$leads" = true ]; then
  [ "${SERF_TAG_LEADER:-}" = yes ] || "$serf" tags -set leader=yes
else
  [ -z "${SERF_TAG_LEADER:-}" ] || "$serf" tags -delete leader
fi
