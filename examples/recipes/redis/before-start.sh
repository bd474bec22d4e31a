#!/bin/sh
# Runs before Redis starts. A primary that has lost data would pass the loss on to its replicas. So a Redis
# that may have lost some waits until another one is the primary, and starts as a replica of that one.
set -eu
folder=$(dirname "$0")
. "$folder/redis.sh"

take() { rm "$1" 2> /dev/null; }

if take "$data/stopped-cleanly" || take /var/lib/redis/start-anyway; then exit 0; fi
if [ -e "$data/appendonly.aof.manifest" ] && grep -q '^replicaof ' /etc/redis/redis.conf; then exit 0; fi
echo "This Redis may have lost data. It starts when another one is the primary."
until primary=$(primary_of 127.0.0.1 2> /dev/null); do sleep 1; done
echo "replicaof $primary 6379" >> /etc/redis/redis.conf
