#!/bin/sh
# Responds to the "inventory" query with a one-line summary of this machine.
set -eu

kernel=$(uname -sr)
processors=$(getconf _NPROCESSORS_ONLN)
free_disk=$(df -Pk / | awk 'NR == 2 { printf "%d", $4 / 1024 }')
echo "$kernel, $processors processors, $free_disk MiB free"
