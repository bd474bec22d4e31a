#!/bin/sh
# check.sh FILE: whether nginx accepts a new list of servers, before that takes the place of the old one.
set -eu
folder=$(mktemp -d)
trap 'rm -r "$folder"' EXIT
cp "$1" "$folder/upstream.conf"
echo 'pid nginx.pid; events {} http { access_log off; include upstream.conf; }' > "$folder/nginx.conf"
nginx -t -q -e stderr -p "$folder" -c nginx.conf
