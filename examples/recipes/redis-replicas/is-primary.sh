#!/bin/sh
# The check of the service "redis-primary": it passes where Redis takes writes.
set -eu
folder=$(dirname "$0")
. "$folder/redis.sh"

read_redis 127.0.0.1 "$port" || exit 2
# The word "standby" tells serf doctor that this check fails on purpose.
if [ "$role" = slave ]; then echo "standby: this is a replica"; else echo "$role"; fi
[ "$role" = master ] && [ -n "$promotion" ] || exit 2
