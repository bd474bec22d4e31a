# What the scripts of this recipe share. They read it with ".".
#
# A promotion is written NUMBER:NAME. It is stored in the hash serf:primary of the primary's data, so
# that it is replicated, saved and lost together with that data. The tag redis_promotion has the newest
# one that a machine has seen, and so tells of it even while that machine is down.

serf=${SERF:-serf}
port=${REDIS_PORT:-6379}
if [ -f "$folder/redis-password" ]; then
  REDISCLI_AUTH=$(cat "$folder/redis-password")
  export REDISCLI_AUTH
fi

# redis_at HOST PORT COMMAND...
redis_at() {
  at_host=$1 at_port=$2
  shift 2
  timeout 2 redis-cli -e -h "$at_host" -p "$at_port" "$@" < /dev/null
}

redis() { redis_at 127.0.0.1 "$port" "$@"; }

# read_redis HOST PORT: sets role (master or slave), promotion and beat. Fails if it does not answer.
read_redis() {
  role=$(redis_at "$1" "$2" role) && stored=$(redis_at "$1" "$2" hmget serf:primary promotion beat) ||
    return 1
  role=$(echo "$role" | head -n 1)
  promotion=$(newest "$(echo "$stored" | head -n 1)")
  beat=$(echo "$stored" | sed -n '2{/^[0-9]\{1,15\}$/p;}')
}

# The newest of these promotions: the highest number, and of equal ones the first name.
newest() {
  printf '%s\n' "$@" | grep -E '^[1-9][0-9]{0,14}:[!-~]+$' | LC_ALL=C sort -t : -k 1,1nr -k 2 | head -n 1
}

# Sets self, own_tag, others (a line "NAME STATUS HOST PORT" for each other Redis machine) and tagged
# (the newest promotion in any of their tags). Names are URL-encoded, so that each is one plain word.
read_cluster() {
  info=$("$serf" info -format=json) && members=$("$serf" members -format=json) || return 1
  self=$(printf '%s' "$info" | jq -r '.agent.name | @uri') || return 1
  rows=$(printf '%s' "$members" | jq -r '
    .members[] | (.tags["service.redis"] // "" | capture("\\A(?<port>[0-9]{1,5}):")) as {$port}
    | [(.name | @uri), .status, (.addr | sub(":[0-9]+$"; "") | ltrimstr("[") | rtrimstr("]")), $port,
       (.tags.redis_promotion // "" | select(test("\\A[!-~]+\\z")))]
    | join(" ")') || return 1
  own_tag=$(printf '%s' "$info" | jq -r '.tags.redis_promotion // ""')
  others=$(echo "$rows" | self=$self awk 'NF && $1 "" != ENVIRON["self"] { print $1, $2, $3, $4 }')
  tagged=$(newest "$own_tag" "$(echo "$rows" | cut -d ' ' -f 5)")
}

# follow.sh and promote.sh must not run at the same time.
lock() {
  exec 9< "$folder/redis.sh"
  flock 9
}
