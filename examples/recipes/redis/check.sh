#!/bin/sh
# check.sh SERVICE: the check of redis-primary, redis or redis-sentinel. It only reads.
set -eu
folder=$(dirname "$0")

# Exit code 1 is a warning and still gets traffic, so a command that fails must not end with it.
trap 'exit 2' EXIT
result() {
  trap - EXIT
  echo "$2"
  exit "$1"
}

. "$folder/redis.sh"

if [ "$1" = redis-sentinel ]; then
  ask 127.0.0.1 26379 sentinel master redis > /dev/null 2>&1 ||
    result 2 "Sentinel does not answer, or setup.sh has not run on this machine"
  quorum=$(ask 127.0.0.1 26379 sentinel ckquorum redis 2>&1) || result 1 "$quorum"
  result 0 "$quorum"
fi

info=$(ask 127.0.0.1 6379 info server persistence replication) || result 2 "Redis does not answer"
own() { echo "$info" | tr -d '\r' | sed -n "s/^$1://p"; }

# Until then it answers every read with an error, whatever its role.
[ "$(own loading)" = 0 ] || result 2 "Redis is loading its data"

if [ "$(own role)" = master ]; then
  # A primary that returns from a crash has this role for some seconds, though it has a successor.
  primary=$(primary_of 127.0.0.1) && [ "$(field run_id "$primary")" = "$(own run_id)" ] ||
    result 2 "Redis says that it is the primary, but its Sentinel does not"
  [ "$(own min_slaves_good_slaves)" = 0 ] || result 0 "the primary"
  # It may be cut off and have a successor. It can still be read.
  [ "$1" = redis ] || result 2 "the primary refuses writes: it has no replica"
  result 1 "the primary refuses writes: it has no replica"
fi

# The word "standby" says that this check fails on purpose.
[ "$1" = redis ] || result 2 "standby: a replica of $(own master_host)"
[ "$(own master_link_status)" != up ] || result 0 "a replica of $(own master_host)"
# Reads go on during a failover. -1 means that this replica has had no link since its start.
seconds=$(own master_link_down_since_seconds)
[ "$seconds" -lt 0 ] || [ "$seconds" -gt 30 ] || result 1 "no link to the primary for $seconds s"
result 2 "no link to the primary $(own master_host)"
