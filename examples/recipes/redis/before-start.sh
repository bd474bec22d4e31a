#!/bin/sh
# Runs before Redis starts. A primary that returns without its data would empty its replicas, so a Redis
# without data waits until Sentinel has chosen another primary, and starts as a replica of that one.
set -eu
folder=$(dirname "$0")
. "$folder/redis.sh"

[ ! -e /var/lib/redis/appendonlydir/appendonly.aof.manifest ] || exit 0
! rm /var/lib/redis/start-empty 2> /dev/null || exit 0
echo "This Redis has no data. It starts when another one is the primary."
until primary=$(primary_of 127.0.0.1 2> /dev/null); do sleep 1; done
echo "replicaof $primary 6379" >> /etc/redis/redis.conf
