# Shared functions, sourced by the other scripts in this recipe.

REDISCLI_AUTH=$(cat "$folder/password")
export REDISCLI_AUTH

# ask HOST PORT COMMAND...: runs a Redis command, and fails on an error or a timeout.
ask() {
  asked_host=$1 asked_port=$2
  shift 2
  timeout 1 redis-cli -e -h "$asked_host" -p "$asked_port" "$@" < /dev/null
}

# field NAME HOST: prints one INFO field from the Redis server on HOST.
field() { ask "$2" 6379 info server replication | tr -d '\r' | sed -n "s/^$1://p"; }

# min_replicas HOST: prints how many replicas the Redis server on HOST needs to accept writes.
min_replicas() {
  setting=$(ask "$1" 6379 config get min-replicas-to-write) && echo "$setting" | tail -n 1
}

# primary_of HOST: prints the primary's address according to the Sentinel on HOST.
# Fails unless the Redis server at that address confirms that it is a primary.
primary_of() {
  named=$(ask "$1" 26379 sentinel get-master-addr-by-name redis) || return 1
  named=$(echo "$named" | head -n 1)
  [ -n "$named" ] && [ "$(field role "$named")" = master ] && echo "$named"
}
