#!/bin/sh
# Runs after Redis has ended, and notes for before-start.sh if it has saved all its data.
set -eu
folder=$(dirname "$0")
. "$folder/redis.sh"

[ "${EXIT_CODE:-} ${EXIT_STATUS:-}" != "exited 0" ] || touch "$data/stopped-cleanly"
