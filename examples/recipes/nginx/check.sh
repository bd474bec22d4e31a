#!/bin/sh
# Validates a new upstream file with nginx before it is installed.
# Usage: check.sh FILE
set -eu
folder=$(mktemp -d)
trap 'rm -r "$folder"' EXIT
cp "$1" "$folder/upstream.conf"
echo 'pid nginx.pid; events {} http { access_log off; include upstream.conf; }' > "$folder/nginx.conf"
nginx -t -q -e stderr -p "$folder" -c nginx.conf
