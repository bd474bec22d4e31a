#!/bin/sh
# Run on a Redis machine to make it the primary. All others follow it.
set -eu
folder=$(dirname "$0")
. "$folder/redis.sh"

fail() {
  echo "Not promoted: $1" >&2
  exit 1
}

# How many bytes of replication a Redis has: offset_at HOST PORT
offset_at() { redis_at "$1" "$2" info replication | sed -n 's/^master_repl_offset:\([0-9]*\).*/\1/p'; }

# take_over HOST PORT: stops the writes of a primary that still runs, and waits for its last ones.
take_over() {
  redis_at "$1" "$2" client pause 15000 write > /dev/null
  last=$(offset_at "$1" "$2")
  for _ in 1 2 3 4 5; do
    [ "$(offset_at 127.0.0.1 "$port")" -lt "$last" ] || return 0
    sleep 1
  done
  redis_at "$1" "$2" client unpause > /dev/null
  fail "this Redis does not catch up with the primary"
}

lock
read_cluster || fail "the agent does not answer"
read_redis 127.0.0.1 "$port" || fail "the local Redis does not answer"
own_role=$role own_promotion=$promotion running=

while read -r name status host other_port; do
  [ "$status" = alive ] && read_redis "$host" "$other_port" 2> /dev/null || continue
  # Everybody would copy the older data.
  [ "$(newest "$promotion" "$own_promotion")" = "$own_promotion" ] || fail "$name has newer data"
  [ "$own_role $role $promotion" != "slave master $own_promotion" ] || running="$host $other_port"
done <<END
$others
END
[ -z "$running" ] || [ -z "$own_promotion" ] || take_over "${running% *}" "${running#* }"

seen=$(newest "$own_promotion" "$tagged")
number=${seen%%:*}
next="$((${number:-0} + 1)):$self"
redis replicaof no one > /dev/null
redis hset serf:primary promotion "$next" > /dev/null
"$serf" tags -set "redis_promotion=$next" > /dev/null
echo "Promoted: $next"
