#!/bin/sh
# The check of the service "redis". Each run makes the local Redis follow the newest promotion, and
# passes if that Redis is the primary or has a working link to it.
set -eu
# Exit code 1 would only be a warning.
trap '[ $? = 0 ] || exit 2' EXIT
folder=$(dirname "$0")
. "$folder/redis.sh"

# follow HOST PORT
follow() {
  [ "$(redis role | head -n 3 | tr '\n' ' ')" != "slave $1 $2 " ] || return 0
  redis replicaof "$1" "$2" > /dev/null
  # promote.sh may have stopped its writes.
  redis client unpause > /dev/null
}

# As after a start: Redis keeps its data, takes no writes, and gives no replica a copy.
stay_read_only() {
  follow 127.0.0.1 0
  echo "read-only: $1"
  exit 2
}

# A primary that has restarted goes on only if no other machine has newer data.
resume() {
  witnesses=0
  while read -r name status host other_port; do
    [ "$status" = alive ] || continue
    read_redis "$host" "$other_port" || stay_read_only "waiting for the Redis of $name"
    [ "$(newest "$promotion" "$wanted")" = "$wanted" ] || stay_read_only "$name knows $promotion"
    [ "$promotion" != "$wanted" ] || [ "${beat:-0}" -le "$own_beat" ] ||
      stay_read_only "$name has newer data: promote a replica"
    witnesses=$((witnesses + 1))
  done <<END
$others
END
  [ "$witnesses" -gt 0 ] || stay_read_only "waiting for another Redis machine"
  redis replicaof no one > /dev/null
}

steer() {
  read_redis 127.0.0.1 "$port"
  own_role=$role own_promotion=$promotion own_beat=${beat:-0}
  wanted=$(newest "$own_promotion" "$tagged")
  [ -n "$wanted" ] || stay_read_only "there is no primary yet: run promote.sh on one machine"
  primary=${wanted#*:}
  # An older primary stops its writes before anything else, since setting a tag takes time.
  [ "$own_role" != master ] || [ "$primary" = "$self" ] || follow 127.0.0.1 0
  [ "$own_tag" = "$wanted" ] || "$serf" tags -set "redis_promotion=$wanted" > /dev/null

  if [ "$primary" = "$self" ]; then
    [ "$own_promotion" = "$wanted" ] || stay_read_only "this primary has lost its data: promote a replica"
    [ "$own_role" = master ] || resume
    # The beat shows later whether a restart has lost writes.
    redis hincrby serf:primary beat 1 > /dev/null
    return
  fi

  # A link that works stays, also while a restarted agent knows nobody yet.
  linked=$(redis role | sed -n '2,3p' | paste -s -d ' ')
  listed=$(echo "$others" | primary=$primary awk '$1 "" == ENVIRON["primary"] { print $3, $4 }')
  for address in "$linked" "$listed"; do
    [ -n "$address" ] && read_redis "${address% *}" "${address#* }" 2> /dev/null || continue
    [ "$role $promotion" = "master $wanted" ] || continue
    follow "${address% *}" "${address#* }"
    return
  done
  stay_read_only "the primary $primary does not answer as one"
}

lock
# While the agent starts, Redis stays as it is.
if read_cluster; then steer; fi
replication=$(redis info replication | tr -d '\r')
echo "$replication" | grep -E '^(role|master_host|master_link_status):' | tr '\n' ' '
echo "$replication" | grep -qE '^(role:master|master_link_status:up)$'
